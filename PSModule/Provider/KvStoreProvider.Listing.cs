// Implements the cmdlets that find items, and the lookups by which PowerShell expands wildcards.

using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;
using Entry = (Kv.PowerShell.Model.ItemPath Item, Kv.Client.Core.Messages.KeyValue? Row);

namespace Kv.PowerShell.Provider;

public sealed partial class KvStoreProvider
{
    // These dynamic parameters add nothing to a command, but show which kind of command is running.
    private static readonly object ListsChildren = new(), TestsPath = new();

    /// <summary>After a removal with filters has emptied a folder, PowerShell passes on the key of the same
    /// name only if the path is still a folder.</summary>
    private string? _firstListed;

    /// <summary>True if the path that this instance expands has a wildcard, even in an earlier
    /// name.</summary>
    private bool _hasWildcard;

    /// <summary>While PowerShell expands a wildcard, every folder exists. A folder disappears with its last
    /// key, and kv:/jobs/* must then match nothing instead of failing.</summary>
    private bool IsExpanding => NameFilter.PatternOf(Filter) is not null;

    /// <summary>True if the running command is known to read or write a path after it has found it.</summary>
    private bool HasNextStep =>
        DynamicParameters is ContentParameters or TransferParameters or ItemParameters or ValueParameters;

    /// <summary>PowerShell discards every exception of this method, and would report a missing path. It would
    /// also show Get-ChildItem's missing path with its token, so the next step reports that.</summary>
    protected override bool ItemExists(string path)
    {
        if (IsExpanding || DynamicParameters == ListsChildren)
        {
            return true;
        }

        try
        {
            var exists = Exists(ItemPath.Parse(path));
            if (DynamicParameters is TransferParameters transfer)
            {
                CheckTransfer(transfer, path, exists);
            }

            return exists;
        }
        catch (ProviderInvocationException) when (HasNextStep)
        {
            // The next step fails in the same way, unless it is a write that needs no permission to read.
            return true;
        }
        catch (ProviderInvocationException failure)
        {
            // Both results could be wrong. If -ErrorAction suppresses the error, a warning is the
            // only way left to stop the command.
            StopAtError(failure.ErrorRecord);
            WithStopPreference("WarningPreference", () => WriteWarning(failure.ErrorRecord.ToString()));

            // The variable ${kv:/path} has no command to stop, but fails when it reads the value.
            return DynamicParameters is null && !ItemPath.Parse(path).IsKeyOnly;
        }
    }

    /// <inheritdoc/>
    protected override object ItemExistsDynamicParameters(string path) => TestsPath;

    /// <inheritdoc/>
    protected override object? GetChildItemsDynamicParameters(string path, bool recurse) =>
        recurse ? new ItemParameters() : ListsChildren;

    /// <inheritdoc/>
    protected override object GetItemDynamicParameters(string path) => new ItemParameters();

    /// <inheritdoc/>
    protected override object RemoveItemDynamicParameters(string path, bool recurse) => new ItemParameters();

    /// <summary>A trailing slash also makes a new destination a folder for Copy-Item. Test-Path -PathType
    /// has no dynamic parameters, and must not find such a folder.</summary>
    protected override bool IsItemContainer(string path) => path == _firstListed
        || (KvPath.EndsWithSlash(path) && DynamicParameters is not null
            && DynamicParameters != ListsChildren)
        || IsFolder(ItemPath.Parse(path));

    /// <inheritdoc/>
    protected override bool HasChildItems(string path) => IsExpanding || IsFolder(ItemPath.Parse(path));

    /// <inheritdoc/>
    protected override void GetItem(string path) => With(path, item =>
    {
        var row = Row(item);
        if (row is null && !IsFolder(item))
        {
            WriteError(PathNotFound(item));
        }
        else if (item.IsRoot || Filters.Selects(item.Name))
        {
            Emit(item, row);
        }
    });

    /// <inheritdoc/>
    protected override void GetChildItems(string path, bool recurse, uint depth) => With(path, folder =>
    {
        var (filters, earlierKeys) = (Filters, new List<string>());
        var entries = recurse ? Descendants(folder, depth) : Children(folder, [], false);
        foreach (var (item, row) in entries.Where(entry => filters.Matches(entry.Item.Name)))
        {
            // A trailing slash hides a folder from completion in PowerShell 7.4. So PSPath has the slash only
            // if a key has the same name. The keys between those two all start with that name.
            earlierKeys.RemoveAll(key => !item.Text.StartsWith(key, System.StringComparison.Ordinal));
            var needsSlash = row is null && earlierKeys.Contains(item.Text);
            Emit(item with { IsFolderOnly = needsSlash, IsKeyOnly = row is not null }, row);
            earlierKeys.AddRange(row is null ? [] : [item.Text]);
        }
    });

    /// <inheritdoc/>
    protected override void GetChildNames(string path, ReturnContainers returnContainers) =>
        With(path, folder => WriteNames(path, folder, returnContainers));

    private ErrorRecord PathNotFound(ItemPath item)
    {
        var missing = new ItemNotFoundException(
            $"Cannot find path '{Text(item, DriveOf(item))}' because it does not exist.");
        return new(missing, "PathNotFound", ErrorCategory.ObjectNotFound, item.Text);
    }

    private void WriteNames(string path, ItemPath folder, ReturnContainers returnContainers)
    {
        var (filters, pattern, names) = (Filters, NameFilter.PatternOf(Filter), new HashSet<string>());
        var writes = DynamicParameters is ContentWriterParameters or ValueParameters;
        if (pattern is "" || (writes && !WildcardPattern.ContainsWildcardCharacters(pattern ?? "*")))
        {
            // With -Exclude, PowerShell also looks for a key that is yet to be written, and for the root of a
            // drive as a child without a name.
            WriteItemObject(pattern, path, false);
            return;
        }

        _firstListed ??= pattern is null && IsFolder(folder) ? path : null;
        foreach (var (item, row) in Candidates(folder, pattern))
        {
            var isOnTheWay = row is null && returnContainers == ReturnContainers.ReturnAllContainers;
            // A command that writes values would create a key for each folder that matches.
            var isMatch = filters.Matches(item.Name) && !(row is null && writes);
            if ((isOnTheWay || isMatch) && names.Add(item.Name))
            {
                WriteItemObject(item.Name, item.ToString(), row is null);
            }
        }
    }

    /// <summary>Lists the children that a name in a path matches, or without a pattern all children. Like a
    /// file, a key is its own only child. A plain name is case-sensitive, unlike in PowerShell.</summary>
    private IEnumerable<Entry> Candidates(ItemPath folder, string? pattern)
    {
        if (pattern is null)
        {
            return !IsFolder(folder) && Row(folder) is { } own ? [(folder, own)] : Children(folder, [], true);
        }

        if (!WildcardPattern.ContainsWildcardCharacters(pattern))
        {
            var item = ItemPath.Parse(folder.Child(pattern).ToString());
            var row = Row(item);
            if (row is not null && !(_hasWildcard && OwnKeys.Contains(row)))
            {
                return [(folder.Child(pattern), row)];
            }

            return IsFolder(item) ? [(folder.Child(pattern), null)] : [];
        }

        var wildcard = NameFilter.Wildcard(pattern);
        return KvPath.Beginnings(pattern).SelectMany(start => Children(folder, start, true))
            .Where(entry => wildcard.IsMatch(entry.Item.Name));
    }

    /// <summary>Writes a key, or without a row a folder. Both get one type name, so that the shell shows them
    /// in one table. Their Name is the last part of the path; in other cmdlets, it is the whole
    /// key.</summary>
    private void Emit(ItemPath item, KeyValue? row)
    {
        var drive = DriveOf(item);
        KvClusterItem found = row is null
            ? new KvFolder(item.Folder)
            : new KvKey(row, ValueForm.Text) { IsNamed = true };
        found.SetOrigin(PathConnection.Resolve(item.Token));
        found.Text = () => Text(item with { IsFolderOnly = row is null }, drive);

        var shown = new PSObject(found);
        shown.TypeNames.Insert(0, "Kv.PowerShell.Model.Item");
        shown.Properties.Add(new PSNoteProperty("Name", item.Names.Length > 0 ? item.Name : ""), true);
        shown.Properties.Add(new PSNoteProperty("FullName", KvText.Decode(row?.Key ?? item.Folder)), true);
        shown.Properties.Add(new PSNoteProperty("PSPath", null), true);
        WriteItemObject(shown, item.ToString(), row is null);
    }
}
