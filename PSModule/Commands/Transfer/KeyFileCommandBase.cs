using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that read files with keys.</summary>
public abstract class KeyFileCommandBase : ChangeCommandBase
{
    private protected const string ByPath = "Path";
    private protected const string ByLiteralPath = "LiteralPath";

    /// <summary>The files in the user's order. The files of a wildcard or pipeline form one group.</summary>
    private readonly List<List<string>> _groups = [];

    /// <summary>The files to read, or folders with one file per key.</summary>
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = ByPath, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("FilePath")]
    [SupportsWildcards]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    [NameTransformation]
    public string[] Path { get; set; } = [];

    /// <summary>The exact paths of the files, in which *, ? and [ are not wildcards.</summary>
    [Parameter(Mandatory = true, ParameterSetName = ByLiteralPath, ValueFromPipelineByPropertyName = true)]
    [Alias("PSPath")]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    public string[] LiteralPath { get; set; } = [];

    /// <summary>The format of the files. By default, it depends on the first line and the extension.</summary>
    [Parameter]
    public KvFileFormat? Format { get; set; }

    /// <summary>The separator that joins the names of nested maps or folders to a key.</summary>
    [Parameter]
    [NotEmpty]
    public string Separator { get; set; } = "/";

    /// <summary>The full paths of the files.</summary>
    private protected List<string> Files => [.. _groups.SelectMany(static group => group).Distinct()];

    private protected override void ProcessItem()
    {
        var groups = ParameterSetName == ByLiteralPath
            ? LiteralPath.Select(path => new List<string> { FullPath(path) })
            : Path.Select(path => Matches(path).ToList());
        foreach (var group in groups)
        {
            if (MyInvocation.ExpectingInput && _groups.Count > 0)
            {
                _groups[0].AddRange(group);
            }
            else
            {
                _groups.Add(group);
            }
        }
    }

    /// <summary>Reads and combines all files.</summary>
    /// <param name="keyOf">Returns the full key for a name in a file.</param>
    /// <exception cref="KvValueException">A file is unreadable or invalid, or the files disagree.</exception>
    private protected KeyLayers ReadLayers(Func<KeyFile, string, string> keyOf)
    {
        var layers = new KeyLayers(Separator);
        Reading(() => _groups.ForEach(group => layers.Add(group.ConvertAll(Read))));
        return layers;

        KeyLayer Read(string path)
        {
            var file = KeyFile.Find(path, Format, Separator);
            var entries = file.Read(WriteWarning).ConvertAll(e => e with { Key = keyOf(file, e.Key) });
            return new KeyLayer(path, entries, file.IsExact, file.Revision);
        }
    }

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
