namespace Kv.PowerShell.Model;

/// <summary>The format of a file with keys.</summary>
public enum KvFileFormat
{
    /// <summary>One key per line, preserved byte for byte. Written by Export-KvKey.</summary>
    Exact,

    /// <summary>JSON. The names of nested maps are parts of a key.</summary>
    Json,

    /// <summary>YAML. The names of nested maps are parts of a key.</summary>
    Yaml,

    /// <summary>TOML. The names of nested tables are parts of a key.</summary>
    Toml,

    /// <summary>Lines in the form NAME=value.</summary>
    Env,

    /// <summary>A table with the columns Key and Value.</summary>
    Csv,

    /// <summary>A folder with one file per key.</summary>
    Folder,

    /// <summary>A PowerShell data file. The names of nested hashtables are parts of a key.</summary>
    Psd1,
}
