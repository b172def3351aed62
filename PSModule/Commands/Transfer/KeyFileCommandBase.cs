using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that read files with keys.</summary>
public abstract class KeyFileCommandBase : KvConnectedCommandBase
{
    private protected const string ByPath = "Path";
    private protected const string ByLiteralPath = "LiteralPath";

    /// <summary>The files to read, or folders with one file per key.</summary>
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = ByPath, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("FilePath")]
    [SupportsWildcards]
    [ValidateNotNullOrEmpty]
    [NameTransformation]
    public string[] Path { get; set; } = [];

    /// <summary>The exact paths of the files, in which *, ? and [ are not wildcards.</summary>
    [Parameter(Mandatory = true, ParameterSetName = ByLiteralPath, ValueFromPipelineByPropertyName = true)]
    [Alias("PSPath")]
    [ValidateNotNullOrEmpty]
    public string[] LiteralPath { get; set; } = [];

    /// <summary>The format of the files. By default, it depends on the first line and the extension.</summary>
    [Parameter]
    public KvFileFormat? Format { get; set; }

    /// <summary>The separator that joins the names of nested maps or folders to a key.</summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    public string Separator { get; set; } = "/";

    /// <summary>The full paths of the files. The matches of a wildcard are sorted by name.</summary>
    private protected IEnumerable<string> Files() =>
        ParameterSetName == ByLiteralPath ? LiteralPath.Select(FullPath) : Path.SelectMany(Matches);

    /// <summary>Runs an action and converts errors about missing or unreadable files.</summary>
    /// <exception cref="KvValueException">A file could not be read.</exception>
    private protected static void Reading(Action act)
    {
        try
        {
            act();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new KvValueException(KvErrorId.FileFailed, ErrorCategory.ReadError, exception.Message, exception);
        }
    }

    private IEnumerable<string> Matches(string path)
    {
        var full = FullPath(path);
        if (!WildcardPattern.ContainsWildcardCharacters(path) || File.Exists(full) || Directory.Exists(full))
        {
            return [full];
        }

        var files = SessionState.Path.GetResolvedProviderPathFromPSPath(@"Microsoft.PowerShell.Core\FileSystem::" + full, out _);
        if (files.Count == 0)
        {
            End(new KvValueException(KvErrorId.FileFailed, ErrorCategory.ObjectNotFound, $"No file matches '{path}'."), path);
        }

        return files.OrderBy(static file => file, StringComparer.Ordinal);
    }
}
