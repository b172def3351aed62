using System.Text;
using Google.Protobuf;
using Kv.Common.Protos.Security;
using Kv.Node.Api.Security;
using Kv.Node.Diagnostics;
using Xunit;

namespace Kv.Node.Tests.Security;

public sealed class AuditSearchTests : IDisposable
{
    private const string Begin = """ "log":"started","reads":true,"empty":true """;
    private const string Start = """ "log":"started","reads":true """;
    private const string Stop = """ "log":"stopped","reads":true """;
    private const string Put = """ "rpc":"etcdserverpb.KV/Put","key":"a/b" """;
    private const string Watch = """ "rpc":"etcdserverpb.Watch/Watch","key":"a/b","result":"OK" """;

    private static readonly DateTime Noon = new(2027, 1, 8, 12, 0, 0, DateTimeKind.Utc);

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-search-").FullName;
    private readonly RotatingFile _files;

    public AuditSearchTests() =>
        _files = new(Path.Combine(_directory, "audit.log"), new(), TimeProvider.System);

    public void Dispose()
    {
        _files.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Theory]
    [InlineData("KV/Put", """ "key":"a/b" """, "Write")]
    [InlineData("KV/Put", """ "key":"a/bc" """, "")]
    [InlineData("KV/Put", """ "key":"a/","key_bytes":2000 """, "Write")]
    [InlineData("KV/Range", """ "key":"a/","range_end":"a0" """, "Read")]
    [InlineData("KV/Range", """ "key":"a","range_end":"a/b" """, "")]
    [InlineData("KV/Range", """ "key":"a","range_end":"a/b","range_end_bytes":2000 """, "Read")]
    [InlineData("KV/Range", """ "key":"a","range_end_base64":"/w==" """, "Read")]
    [InlineData("KV/Range", """ "key":"a/b","count_only":true """, "Count")]
    [InlineData("Watch/Watch", """ "key":"\u0000","range_end":"\u0000" """, "Watch")]
    [InlineData("Maintenance/Snapshot", """ "result":"OK" """, "Snapshot")]
    [InlineData("Auth/UserAdd", """ "target_user":"a/b" """, "")]
    [InlineData("KV/Txn",
        """ "operations":[{"operation":"put","key":"x"},{"operation":"delete","key":"a/b"}] """, "Delete")]
    [InlineData("KV/Txn", """ "check_only":true,"operations":[{"operation":"put","key":"a/b"}] """, "Check")]
    [InlineData("KV/Txn", """ "operations_left_out":1 """, "Unlisted")]
    [InlineData(
        "KV/Txn", """ "operations_left_out":1,"left_out":{"key":"a/a","range_end":"a/c"} """, "Unlisted")]
    [InlineData("KV/Txn", """ "operations_left_out":1,"left_out":{"key":"x","range_end":"y"} """, "")]
    [InlineData("KV/Put", """ "key":"x","copied_secrets":[{"key":"a/b"}] """, "CopySecret")]
    public void A_search_finds_every_call_that_may_have_touched_a_key(
        string rpc, string fields, string actions)
    {
        Append(_files.Current, 0, $"\"rpc\":\"etcdserverpb.{rpc}\",{fields}");

        var entries = Search(new() { Key = ByteString.CopyFromUtf8("a/b") }).Entries;

        Assert.Equal(actions,
            string.Join(' ', entries.SelectMany(entry => entry.Operations).Select(one => one.Action)));
    }

    /// <summary>The lines are a minute apart.</summary>
    [Theory]
    [InlineData(0, "", Begin, Put, Stop, Start, Put)]
    [InlineData(0, "the log begins at 2027-01-08 12:00:00Z", Start, Put)]
    [InlineData(0, "the log begins at", Put, Put)]
    [InlineData(1, "", Put, Put, Put)]
    [InlineData(0, "no clean stop between 2027-01-08 12:01:00Z and 2027-01-08 12:02:00Z", Begin, Put, Start)]
    [InlineData(3, "", Begin, Put, Start, Put)]
    [InlineData(0, "may not have been logged", Begin, Stop, Start + """ ,"new":true """)]
    [InlineData(0, "7 lines before", Begin, """ "dropped_lines":7 """, Put)]
    [InlineData(0, "lines before 2027-01-08 12:02:00Z are damaged", Begin, """ "rpc":"etcd """, Put)]
    [InlineData(
        1, "reads of plain values were not logged", Begin, """ "log":"stopped","reads":false """, Start)]
    [InlineData(
        0, "member 1f was removed", Begin, """ "rpc":"Join/MemberRemove","member":"1f","result":"OK" """)]
    [InlineData(2, "earlier watches may still have been open", Begin, Watch, Watch, Put)]
    [InlineData(4, "", Begin, Watch, Stop, Start, Put)]
    public void A_search_names_each_gap_in_its_period(int sinceMinute, string gap, params string[] lines)
    {
        Append(_files.Current, 0, lines);

        var gaps = Search(new() { Since = sinceMinute == 0 ? 0 : Microseconds(sinceMinute) }).Gaps;

        Assert.Equal(gap.Length == 0 ? 0 : 1, gaps.Count);
        Assert.All(gaps, text => Assert.Contains(gap, text, StringComparison.Ordinal));
    }

    [Fact]
    public void A_file_that_was_deleted_between_two_others_is_a_gap()
    {
        Append(Rotated(1), 0, Begin, Put);
        Append(Rotated(2), 1, Put);
        Append(_files.Current, 2, Put);
        Assert.Empty(Search(new()).Gaps);

        File.Delete(Rotated(2));

        Assert.Equal(["lines after 2027-01-08 12:01:00Z have been deleted"], Search(new()).Gaps);
    }

    [Fact]
    public void Pages_have_each_line_once_although_the_log_grows_and_is_rotated()
    {
        var random = new Random(1);
        var lines = from i in Enumerable.Range(1, 2_500)
                    let padding = new string('x', i % 700 == 0 ? 600_000 : random.Next(300))
                    select $"{Put},\"revision\":{i},\"pad\":\"{padding}\"";
        Append(Rotated(1_200), 0, [Begin, .. lines.Take(1_199)]);
        Append(_files.Current, 1_200, [.. lines.Skip(1_199)]);
        AppendText(_files.Current, """{"time":"2027-""");
        var minute = 2_600;

        var (entries, gaps) = Search(new(), betweenPages: () =>
        {
            File.Move(_files.Current, Rotated(++minute));
            Append(_files.Current, minute, Put);
        });

        Assert.Equal(Enumerable.Range(1, 2_500).Reverse(), entries.Select(entry => (int)entry.Revision));
        Assert.Empty(gaps);
        Assert.True(minute >= 2_602, "the search must take several pages");
    }

    [Theory]
    [InlineData(0, "")]
    [InlineData(1, "watches that began before")]
    public void A_search_of_a_recent_period_ends_soon_after_that_period(long firstWatch, string gap)
    {
        var earlier = $"{Put},\"pad\":\"{new string('x', 10_000)}\"";
        Append(Rotated(2_000), 0, [Begin, .. Enumerable.Repeat(earlier, 1_999)]);
        Append(_files.Current, 2_000, Put, Put);
        // The clock was wrong for one line, which must not hide the lines before it.
        Append(_files.Current, 5, Put);
        Append(_files.Current, 2_002, Put);
        var (search, position) =
            (new SearchAuditRequest { Since = Microseconds(2_001) }, new AuditPosition());
        var filter = new AuditFilter(search, position, logsReads: true) { FirstWatch = firstWatch };

        Assert.False(new AuditReader(_files, position, filter).ReadPage());

        Assert.Equal(2, filter.Page.Entries.Count);
        Assert.InRange(position.Offset, 18_000_000, 20_000_000);
        Assert.Equal(gap.Length == 0 ? 0 : 1, filter.Page.Gaps.Count);
        Assert.All(filter.Page.Gaps, text => Assert.Contains(gap, text, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("anna", 1, 0, "3 1")]
    [InlineData("anna@CORP", 0, 0, "2")]
    [InlineData("", 1, 2, "2 1")]
    public void A_search_selects_by_user_and_time(string user, int since, int until, string revisions)
    {
        Append(
            _files.Current,
            0,
            $"{Put},\"user\":\"anna\"",
            $"{Put},\"user\":\"anna\",\"revision\":1",
            $"{Put},\"user\":\"staff\",\"principal\":\"anna@CORP\",\"revision\":2",
            """ "rpc":"etcdserverpb.Auth/Authenticate","target_user":"anna","revision":3 """);

        var request = new SearchAuditRequest
        {
            User = user,
            Since = Microseconds(since),
            Until = until == 0 ? 0 : Microseconds(until),
        };

        Assert.Equal(revisions, string.Join(' ', Search(request).Entries.Select(entry => entry.Revision)));
    }

    private static long Microseconds(int minute) =>
        (long)(Noon.AddMinutes(minute) - DateTime.UnixEpoch).TotalMicroseconds;

    private static void Append(string path, int firstMinute, params string[] lines) => AppendText(
        path,
        string.Concat(lines.Select(
            (fields, i) => $"{{\"time\":\"{Noon.AddMinutes(firstMinute + i):O}\",{fields}}}\n")));

    /// <summary>The current file is open, so Windows requires that it is shared.</summary>
    private static void AppendText(string path, string text)
    {
        using var file = File.Open(path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite);
        file.Write(Encoding.UTF8.GetBytes(text));
    }

    private string Rotated(int minute) => Path.Combine(
        _directory,
            FormattableString.Invariant($"audit-{Noon.AddMinutes(minute):yyyy-MM-ddTHH-mm-ss.fff}.log"));

    private (List<AuditEntry> Entries, List<string> Gaps) Search(
        SearchAuditRequest request, Action? betweenPages = null)
    {
        var (position, entries, gaps) = (new AuditPosition(), new List<AuditEntry>(), new List<string>());
        while (true)
        {
            var filter = new AuditFilter(request, position, logsReads: true);
            var hasMore = new AuditReader(_files, position, filter).ReadPage();
            entries.AddRange(filter.Page.Entries);
            gaps.AddRange(filter.Page.Gaps);
            if (!hasMore)
            {
                return (entries, gaps);
            }

            betweenPages?.Invoke();
        }
    }
}
