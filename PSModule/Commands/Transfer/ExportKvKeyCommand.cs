using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Writes keys at one revision to a file, which appears only when complete.</summary>
[Cmdlet(VerbsData.Export, "KvKey", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low,
    DefaultParameterSetName = "Key")]
[OutputType(typeof(KvExport))]
public sealed class ExportKvKeyCommand : KvConnectedCommandBase
{
    /// <summary>The file to write. If the path ends in a slash or is an existing folder, writes one file per key.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [Alias("FilePath", "PSPath")]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    public string Path { get; set; } = string.Empty;

    /// <summary>The keys, with wildcards. By default, all keys.</summary>
    [Parameter(Position = 1, ParameterSetName = "Key")]
    [SupportsWildcards]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [KeyTransformation]
    public string Key { get; set; } = "*";

    /// <summary>Exports all keys with this prefix.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Prefix")]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [KeyTransformation]
    public string Prefix { get; set; } = string.Empty;

    /// <summary>The format. By default, it depends on the file extension.</summary>
    [Parameter]
    public KvFileFormat? Format { get; set; }

    /// <summary>The separator in keys. Each part of a key becomes a nested map or a folder.</summary>
    [Parameter]
    [NotEmpty]
    public string Separator { get; set; } = "/";

    /// <summary>Writes keys that are numbered from 0 without a gap as an array in JSON, YAML, TOML and
    /// .psd1. This is the default.</summary>
    [Parameter]
    public SwitchParameter AsArray { get; set; } = true;

    /// <summary>Writes all values as text in JSON, YAML, TOML and .psd1, also true, false and
    /// numbers.</summary>
    [Parameter]
    public SwitchParameter AsText { get; set; }

    /// <summary>Replaces the separator of the keys in the names of a .env file. By default __, which .NET
    /// reads as the end of a section's name. A -Separator that is valid in a name stays.</summary>
    [Parameter]
    [NotEmpty]
    public string? VariableSeparator { get; set; }

    /// <summary>Converts the names of a .env file to upper case.</summary>
    [Parameter]
    public SwitchParameter UpperCase { get; set; }

    /// <summary>Writes values such as -Xmx2g without a leading apostrophe. Only for CSV files that programs read: a spreadsheet would
    /// evaluate such values as formulas.</summary>
    [Parameter]
    public SwitchParameter NoFormulaEscape { get; set; }

    /// <summary>Exports keys that expire, which is the default. A file has no leases, so their imported
    /// copies are permanent. -IncludeLeased:$false leaves them out.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter IncludeLeased { get; set; } = true;

    /// <summary>Writes the text of secrets to the file, which only its owner can then read.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter IncludeSecrets { get; set; }

    /// <summary>Leaves secrets out.</summary>
    [Parameter]
    public SwitchParameter ExcludeSecrets { get; set; }

    /// <summary>Exports the keys at this revision.</summary>
    [Parameter]
    [RevisionTransformation]
    [Within(1, long.MaxValue)]
    public long Revision { get; set; }

    /// <summary>Overwrites an existing file, or the files in an existing folder.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Force { get; set; }

    /// <summary>With -Force, removes the files in an existing folder that match no exported key.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Delete { get; set; }

    /// <summary>The connection to use, or the name of its cluster. By default, that of the
    /// runspace.</summary>
    [Parameter(ValueFromPipeline = true)]
    [NotUnset]
    [ConnectionTransformation]
    [ConnectionName]
    public override KvConnection? Connection { get; set; }

    private protected override bool AwaitsConnection => MyInvocation.ExpectingInput;

    private protected override void ProcessItem()
    {
        Use();
        var path = FullPath(Path);
        var range = EndOnFailure(
            path, () => ParameterSetName == "Prefix" ? KeyRange.UserPrefix(Prefix) : KeyRange.Pattern(Key));
        if (!ShouldProcess(path, $"Export {range.Description} of {Used}"))
        {
            return;
        }

        var format = Format ?? (Directory.Exists(path) ? KvFileFormat.Folder : KeyFile.FormatOf(path));
        Try(path, () =>
        {
            this.RequireFolder(range, Separator, Revision);
            WriteObject(Write(range, path, format));
        });
    }

    private KvExport Write(KeyRange range, string path, KvFileFormat format) => format switch
    {
        _ when IncludeSecrets && ExcludeSecrets =>
            throw Conflict("-IncludeSecrets and -ExcludeSecrets cannot be used together."),
        _ when AsArray && IsTyped(nameof(AsArray)) && !HasTypes(format) =>
            throw Conflict($"-AsArray needs the format Json, Yaml, Toml or Psd1, not {format}."),
        _ when AsText && !HasTypes(format) =>
            throw Conflict($"-AsText needs the format Json, Yaml, Toml or Psd1, not {format}."),
        not KvFileFormat.Env when UpperCase || IsTyped(nameof(VariableSeparator)) =>
            throw Conflict($"-UpperCase and -VariableSeparator need the format Env, not {format}."),
        _ when VariableSeparator?.Contains(":") == true =>
            throw Conflict("Docker Compose ends a name at a colon. Use -VariableSeparator __ instead."),
        not KvFileFormat.Csv when NoFormulaEscape =>
            throw Conflict($"-NoFormulaEscape needs the format Csv, not {format}."),
        not KvFileFormat.Folder when Delete =>
            throw Conflict($"-Delete needs the format Folder, not {format}."),
        KvFileFormat.Exact => WriteFile(path, Force, part => WriteExact(range, path, part), IncludeSecrets),
        KvFileFormat.Folder => WriteFolder(range, path),
        _ => WriteFile(path, Force, part => WriteText(range, path, part, format), IncludeSecrets),
    };

    private static bool HasTypes(KvFileFormat format) =>
        format is KvFileFormat.Json or KvFileFormat.Yaml or KvFileFormat.Toml or KvFileFormat.Psd1;

    private static KvValueException Conflict(string message) =>
        new(KvErrorId.ParameterConflict, ErrorCategory.InvalidArgument, message);

    private KvExport WriteExact(KeyRange range, string path, string part)
    {
        if (Format is null)
        {
            ExportName.RequireExact(path);
        }

        var pager = Pager(range, Revision);
        long count = 0;
        using var file = new StreamWriter(part);
        using var rows = Rows(range, path, pager).GetEnumerator();
        var hasRow = rows.MoveNext();
        var export = new ExportFile(path);
        file.WriteLine(export.Header(RevisionOf(pager)));
        for (; hasRow; hasRow = rows.MoveNext())
        {
            file.WriteLine(export.Line(new(rows.Current.Key, rows.Current.Value, rows.Current.SecretType)));
            count++;
        }

        file.WriteLine(ExportFormat.Footer(count));
        return new KvExport(path, count, RevisionOf(pager));
    }

    private KvExport WriteText(KeyRange range, string path, string part, KvFileFormat format)
    {
        var pager = Pager(range, Revision);
        var rows = PlainRows(range, path, pager).ToList();
        using var file = new StreamWriter(part) { NewLine = "\n" };
        try
        {
            var isValid = Separator.All(c => c != ':' && VariableNames.IsNameCharacter(c));
            var replacement = VariableSeparator ?? (isValid ? Separator : SettingName.VariableSeparator);
            var names = new VariableNames(replacement, UpperCase, StringComparer.Ordinal, Separator)
            {
                IsForFile = true,
            };
            var form = NoFormulaEscape ? "RawCsv" : $"{format}";
            FormatLibrary.Write(form, file, Separator, AsArray, key => names.Add(key), rows);
        }
        catch (InvalidDataException exception)
        {
            throw KeyFolder.Unfit($"{path}: {exception.Message}.");
        }

        file.Flush();
        var bytesMax = FileLimits.BytesMax(format);
        return file.BaseStream.Length <= bytesMax
            ? new KvExport(path, rows.Count, RevisionOf(pager))
            : throw TooLarge(path, $"the file exceeds the maximum size of {bytesMax >> 20} MiB");
    }

    private static KvValueException TooLarge(string path, string limit) =>
        KeyFolder.Unfit($"{path}: {limit}. The format Exact has no such limit.");

    private KvExport WriteFolder(KeyRange range, string path)
    {
        var pager = Pager(range, Revision);
        try
        {
            var rows = PlainRows(range, path, pager).Select(static row => (row.Key, row.Value));
            var count = KeyFolder.Write(path, Separator, Force, Delete, rows, WriteWarning, IncludeSecrets);
            return new KvExport(path, count, RevisionOf(pager));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new KvValueException(KvErrorId.FileFailed, ErrorCategory.WriteError, exception.Message, exception);
        }
    }

    private RangePager Pager(KeyRange range, long revision) =>
        new(Used.Client.Core, new() { Key = range.Start, RangeEnd = range.End, Revision = revision });

    private long RevisionOf(RangePager pager) => Revision > 0 ? Revision : pager.Revision;

    private IEnumerable<KeyWrite> Rows(KeyRange range, string path, RangePager pager)
    {
        var total = Send((client, call) => client.RangeAsync(
            new RangeRequest { Key = range.Start, RangeEnd = range.End, Revision = Revision, CountOnly = true }, call)).Count;
        using var progress = new ProgressBar(this, $"Exporting to {path}", total);
        long exported = 0;
        while (Send((_, call) => pager.NextAsync(call)) is { } page)
        {
            foreach (var row in Reveal([.. page.Where(IsSelected)], path))
            {
                exported++;
                yield return row;
            }

            progress.Add(page.Length);
        }

        if (exported == 0)
        {
            throw NothingToExport(range, path);
        }

        bool IsSelected(KeyValue row) => range.Matches(row.Key)
            && (IncludeLeased || row.Lease == 0)
            && !(ExcludeSecrets && SecretValues.IsReference(row.Value))
            && (range.IsSingle || !OwnKeys.Contains(row));
    }

    /// <summary>Replaces each reference by its secret, because a reference is useless outside the
    /// cluster.</summary>
    private List<KeyWrite> Reveal(List<KeyValue> rows, string path)
    {
        if (!IncludeSecrets && rows.Find(static row => SecretValues.IsReference(row.Value)) is { } first)
        {
            throw KvValueException.Secret(
                KvText.Decode(first.Key),
                $"{path} was not written. Add -ExcludeSecrets, or -IncludeSecrets to write their text.");
        }

        var secrets = Send((client, call) => new SecretClient(client.Core, call).RevealAsync(rows));
        return rows.ConvertAll(row => secrets.TryGetValue(KvText.Decode(row.Key), out var secret)
            ? new KeyWrite(row.Key, secret.Value, secret.Type)
            : new KeyWrite(row.Key, row.Value));
    }

    /// <summary>An empty file would hide a mistyped prefix, and could replace the last backup of the
    /// keys.</summary>
    private static KvValueException NothingToExport(KeyRange range, string path)
    {
        var message = $"There is nothing to export: {range.Description}. {path} was not written.";
        if (range.IsSingle)
        {
            message += $" To export a folder, use -Prefix '{KvText.Decode(range.Start)}'.";
        }

        return new(KvErrorId.KeyNotFound, ErrorCategory.ObjectNotFound, message);
    }

    /// <summary>Removes -Prefix from the keys, so that they can be imported under the same or another prefix.
    /// A prefix such as app* selects several folders, so their keys stay whole.</summary>
    private IEnumerable<(string Key, byte[] Value, bool IsLiteral)> PlainRows(
        KeyRange range, string path, RangePager pager)
    {
        var keepsKeys = Prefix.Length == 0 || Selection.Parse(Prefix).HasStar;
        var removed = keepsKeys ? 0 : KvText.Decode(range.Start).Length;
        var limits = new FileLimits(Separator);
        foreach (var row in Rows(range, path, pager))
        {
            var key = KvText.Decode(row.Key);
            if (!KvText.IsText(key))
            {
                throw new KvValueException(
                    KvErrorId.FormatUnfit, ErrorCategory.InvalidData, $"The key '{key}' is not text. Only the format Exact supports such keys.");
            }

            var name = key.Substring(removed);
            var exceeded = limits.Count(name, row.Value);
            // A password stays text, even if it has only digits.
            var isLiteral = !AsText && row.SecretType is null && ValueLiterals.Contains(row.Value);
            yield return exceeded is null ? (name, row.Value, isLiteral) : throw TooLarge(path, exceeded);
        }
    }
}
