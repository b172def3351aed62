using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Settings;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Changes;

/// <summary>Finds the stored keys that settings files would replace. Another spelling can be anywhere below
/// the prefix, so the scan reads the names there, but skips the sections that the files lack.</summary>
/// <param name="known">The keys that have already been read.</param>
internal sealed class ContradictionScan(KeyReader reader, SettingTree files, HashSet<string> known)
{
    private const int PageRows = 1_000;

    private readonly List<RangeRequest> _found = [];

    public async Task<List<RangeRequest>> RunAsync(string prefix)
    {
        await SearchAsync(prefix, files.Settings.ConvertAll(setting => setting.Key)).ConfigureAwait(false);
        return _found;
    }

    /// <summary>A user may deploy with the permission for only some sections below the prefix.</summary>
    /// <param name="keys">The keys of the files that begin with the prefix.</param>
    private async Task SearchAsync(string prefix, IEnumerable<string> keys)
    {
        try
        {
            await ScanAsync(KeyRanges.OfPrefix(KvText.Encode(prefix))).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem.IsRefusal(RpcCode.PermissionDenied))
        {
            var sections =
                from key in keys
                where key.StartsWith(prefix, StringComparison.Ordinal)
                let end = key.IndexOf(files.Separator, prefix.Length, StringComparison.Ordinal)
                where end >= 0
                group key by key.Substring(0, end + files.Separator.Length);
            foreach (var section in sections)
            {
                await SearchAsync(section.Key, section).ConfigureAwait(false);
            }
        }
    }

    private async Task ScanAsync(RangeRequest range)
    {
        for (var start = range.Key; KeyBytes.IsBefore(start, range.RangeEnd!);)
        {
            var page = await reader.ReadAsync(range with { Key = start, KeysOnly = true, Limit = PageRows })
                .ConfigureAwait(false);
            _found.AddRange(page.Where(IsReplaced).Select(row => new RangeRequest { Key = row.Key }));
            if (page.Count < PageRows)
            {
                return;
            }

            start = After(page[page.Count - 1]);
        }
    }

    private bool IsReplaced(KeyValue row) =>
        PlanRules.NameOf(row) is var key && !known.Contains(key) && files.FindReplacement(key) is not null;

    private byte[] After(KeyValue row)
    {
        var key = PlanRules.NameOf(row);
        return files.FindReplacement(key) is null && files.UnknownSectionOf(key) is { } section
            ? KeyBytes.PrefixEnd(KvText.Encode(section))
            : [.. row.Key, 0];
    }
}
