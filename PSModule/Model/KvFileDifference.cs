using System.IO;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Model;

/// <summary>A key that differs between the store and the files of Sync-KvKey.</summary>
public sealed class KvFileDifference : KvDifference
{
    internal KvFileDifference(Difference difference, string? source, string? digest, bool showsValues)
        : base(difference.Before, difference.After, ValueForm.Text, showsValues) =>
        (Source, Digest) = (source, digest);

    /// <summary>The digest of the plan that has this difference; null without a plan.</summary>
    public string? Digest { get; }

    /// <summary>The file or the source prefix that has the new value; null if there is none.</summary>
    public string? Source { get; }

    /// <summary>The name of the file without its folder, or the source prefix, for tables.</summary>
    public string File =>
        Printable.Line((IsFromKeys ? Source : Path.GetFileName(Source?.TrimEnd('/', '\\'))) ?? string.Empty);

    internal bool IsFromKeys { get; init; }
}
