using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Differential.Generate;
using Differential.Model;
using Differential.Play;
using Etcdserverpb;
using Google.Protobuf;
using Harness;

namespace Differential.Log;

/// <summary>A kvnode follows a cluster of three etcd members as a learner, while random requests are sent to them. Then it
/// becomes a voter and receives the requests itself. After every compaction all four must have the same hash, and at the end the
/// same leases, users and alarms.</summary>
internal sealed class ShadowRun : IDisposable
{
    private const int StepsBetweenOthers = 10;
    private const int StepsBetweenReports = 10_000;
    private const int StepsToTell = 30;

    private static readonly string[] Names = ["e1", "e2", "e3", "shadow"];

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-shadow-").FullName;
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromMinutes(2) };

    /// <summary>The three etcd members, followed by the kvnode.</summary>
    private readonly Node[] _nodes;

    /// <summary>The clients of these nodes.</summary>
    private readonly Side[] _sides;

    private readonly TextWriter _output;
    private readonly Queue<string> _last = [];
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private bool _isKept;

    private ShadowRun(TextWriter output)
    {
        _output = output;
        var ports = Ports.Free(2 * Names.Length);
        _nodes = [.. Names.Select((name, i) =>
        {
            var isShadow = i == Names.Length - 1;
            var members = Names.SkipLast(isShadow ? 0 : 1).Select((other, j) => $"{other}=http://127.0.0.1:{ports[(2 * j) + 1]}");
            // The cluster checks its data for corruption every minute.
            string[] flags = isShadow ? ["--initial-cluster-state", "existing"] : ["--experimental-corrupt-check-time", "1m"];
            return new Node(
                name, _directory, "http", ports[2 * i], ports[(2 * i) + 1], string.Join(',', members),
                [Elections.Rare, "--max-request-bytes", "65536", .. flags])
            {
                Program = isShadow ? null : Tools.Etcd,
            };
        })];
        _sides = [.. _nodes.Select(node => new Side(node.Name, node.ClientUrl, node.PeerUrl))];
    }

    /// <summary>Plays the steps of a seed in three parts: to etcd, to etcd as several users, and then to kvnode. Keeps the
    /// members' data if they differ.</summary>
    /// <param name="seed">Determines the steps.</param>
    /// <param name="goesOn">Returns whether there is another step, given the part (0 to 2) and the number of its steps so
    /// far.</param>
    /// <param name="output">Receives the progress.</param>
    /// <returns>The number of compactions after which all hashes were equal.</returns>
    /// <exception cref="DifferenceException">The members differ.</exception>
    public static async Task<int> PlayAsync(ulong seed, Func<int, int, bool> goesOn, TextWriter output)
    {
        using var run = new ShadowRun(output);
        await run.StartAsync();
        var (etcd, shadow) = (run._sides[0], run._sides[^1]);
        IEnumerable<Step> Steps(int part) => Generator.Steps(seed + (ulong)part, int.MaxValue, hasUsers: part > 0)
            .Skip(part > 0 ? 1 : 0).TakeWhile((_, i) => goesOn(part, i));

        var compared = await run.PlayAsync(etcd, Steps(0).Select(step => WithoutRefusedRanges(step, hasUsers: false)), seed);
        await Eventually.Holds(run.IsEqualByItselfAsync, "the kvnode reports that its data is equal");
        await etcd.MakeUsersAsync();
        compared += await run.PlayAsync(etcd, Steps(1).Select(step => WithoutRefusedRanges(step, hasUsers: true)), seed + 1);
        await run.PromoteAsync();
        await shadow.LogInAsync();
        compared += await run.PlayAsync(shadow, Steps(2), seed + 2);
        await run.CompareAllAsync();
        return compared;
    }

    /// <summary>Makes etcd members differ through a bug in etcd (issue 18667): the member that receives a transaction rejects it
    /// because of one of its reads, but the others apply its write.</summary>
    /// <returns>The log of the kvnode before it exited.</returns>
    public static async Task<string> SpoilAsync()
    {
        using var run = new ShadowRun(TextWriter.Null);
        await run.StartAsync();
        var (etcd, key) = (run._sides[0], ByteString.CopyFromUtf8("spoilt"));
        var put = new RequestOp { RequestPut = new PutRequest { Key = key } };
        var read = new RequestOp { RequestRange = new RangeRequest { Key = key, Revision = 1000 } };
        await etcd.CallAsync(Rpc.Txn, new TxnRequest { Success = { put, read } }, Users.Root);
        for (var i = 0; i < 2; i++)
        {
            await ServerPicture.CallAsync<PutResponse>(etcd, Rpc.Put, new PutRequest { Key = ByteString.CopyFromUtf8("other") });
        }

        await ServerPicture.CallAsync<CompactionResponse>(etcd, Rpc.Compact, new CompactionRequest { Revision = 2 });
        await run._nodes[^1].Process!.WhenExitedAsync();
        return run.LogOfShadow();
    }

    public void Dispose()
    {
        foreach (var node in _nodes)
        {
            node.Dispose();
        }

        foreach (var side in _sides)
        {
            side.Dispose();
        }

        _http.Dispose();
        if (!_isKept)
        {
            Directory.Delete(_directory, recursive: true);
        }
    }

    /// <summary>Starts the cluster, and adds the kvnode to it.</summary>
    private async Task StartAsync()
    {
        foreach (var process in _nodes[..^1].Select(node => node.Start()).ToArray())
        {
            await process.WhenReadyAsync();
        }

        var add = new Rpc("Cluster", "MemberAdd", "", MemberAddResponse.Parser);
        var request = new MemberAddRequest { PeerURLs = { _nodes[^1].PeerUrl }, IsLearner = true };
        await Eventually.Holds(
            async () => (await _sides[0].CallAsync(add, request, Users.Root)).Message is not null, "etcd adds the member once it considers the others healthy");
        await _nodes[^1].Start().WhenReadyAsync();
    }

    private async Task<int> PlayAsync(Side side, IEnumerable<Step> steps, ulong seed)
    {
        var (player, others, compared) = (new StepPlayer(side), new ClusterSteps(new SplitMix(seed)), 0);
        foreach (var (i, step) in steps.Index())
        {
            // Existing members are not changed.
            foreach (var one in i % StepsBetweenOthers == 0 ? others.Next([]).Prepend(step) : [step])
            {
                var answer = await player.PlayAsync(one);
                Note($"{Describe.Step(one)}: {answer}");
                if (answer?.Message is CompactionResponse compaction)
                {
                    await CompareHashesAsync(compaction.Header.Revision);
                    compared++;
                }
            }

            if ((i + 1) % StepsBetweenReports == 0)
            {
                _output.WriteLine(string.Create(
                    CultureInfo.InvariantCulture, $"{_watch.Elapsed:hh\\:mm\\:ss}  {i + 1} requests to {side.Name}, {compared} compactions with equal hashes"));
            }
        }

        return compared;
    }

    /// <summary>Removes ranges from transactions that may be rejected. Only the etcd member that responds detects this (issue
    /// 18667), and the data of its cluster would differ from then on.</summary>
    private static Step WithoutRefusedRanges(Step step, bool hasUsers)
    {
        if (step is Call { Request: TxnRequest txn } call)
        {
            foreach (var operations in new[] { txn.Success, txn.Failure })
            {
                foreach (var one in operations.Where(one => one.RequestRange is { } range && (range.Revision != 0 || (hasUsers && call.Caller != Users.Root))).ToArray())
                {
                    operations.Remove(one);
                }
            }
        }

        return step;
    }

    /// <summary>Waits until all members have the same hash. The hash of an etcd member differs until it has removed the compacted
    /// revisions.</summary>
    private async Task CompareHashesAsync(long revision)
    {
        (uint Hash, long Compacted)?[] hashes = [];
        try
        {
            await Eventually.Holds(
                async () =>
                {
                    hashes = await Task.WhenAll(_nodes.Select(node => node.PeerHashAsync(_http, revision)));
                    return hashes[0] is not null && hashes.Distinct().Count() == 1;
                },
                "hashes are equal");
        }
        catch (Exception e) when (e is TimeoutException or HttpRequestException)
        {
            var found = string.Join('\n', _nodes.Zip(hashes, (node, hash) => $"{node.Name}: {hash?.Hash:x8}, compacted {hash?.Compacted}"));
            throw Difference($"{e.Message} at revision {revision}\n{found}");
        }
    }

    /// <summary>Reads the result of kvnode's own comparison, which Get-KvMember shows.</summary>
    private async Task<bool> IsEqualByItselfAsync()
    {
        using var response = await _http.PostAsync($"{_sides[^1].ClientUrl}/v3/maintenance/status", new StringContent("{}"));
        using var status = JsonDocument.Parse(await response.Content.ReadAsStringAsync());
        return status.RootElement.TryGetProperty("equalToEtcdAt", out _);
    }

    private async Task PromoteAsync()
    {
        var promote = new Rpc("Cluster", "MemberPromote", "", MemberPromoteResponse.Parser);
        var members = await ServerPicture.CallAsync<MemberListResponse>(_sides[0], Rpc.MemberList, new MemberListRequest());
        var request = new MemberPromoteRequest { ID = members.Members.Single(member => member.IsLearner).ID };
        foreach (var side in _sides[..^1])
        {
            await side.LogInAsync();
        }

        await Eventually.Holds(
            async () =>
            {
                // With authentication enabled, only the leader supports this.
                var answers = await Task.WhenAll(_sides[..^1].Select(side => side.CallAsync(promote, request, Users.Root)));
                return answers.Any(answer => answer.Message is not null);
            },
            "the kvnode is promoted");
    }

    private async Task CompareAllAsync()
    {
        // The tokens have not been used for a while and may have expired.
        await _sides[0].LogInAsync();
        await ClusterSteps.WhenBriefLeasesEndAsync(_sides[0]);
        var (expected, found) = (await PictureAsync(_sides[0]), await PictureAsync(_sides[^1]));
        if (found != expected)
        {
            throw Difference($"shadow: {found}\ne1: {expected}");
        }

        if (_nodes.Select(node => node.Process!).FirstOrDefault(process => process.Log.Contains("mismatch", StringComparison.OrdinalIgnoreCase)) is { } told)
        {
            throw Difference($"a member has detected a difference itself:\n{told.Log}");
        }
    }

    /// <summary>Omits the permissions of the role root: kvnode lists all permissions for it, like etcd 3.6.</summary>
    private static async Task<string> PictureAsync(Side side) =>
        string.Join('\n', (await ServerPicture.OfAsync(side)).Split('\n').Where(line => !line.StartsWith("role root:", StringComparison.Ordinal)));

    private void Note(string step)
    {
        _last.Enqueue(step);
        if (_last.Count > StepsToTell)
        {
            _last.Dequeue();
        }
    }

    private DifferenceException Difference(string text)
    {
        _isKept = true;
        return new DifferenceException($"{text}\nlast requests:\n{string.Join('\n', _last)}\n{LogOfShadow()}\ndata: {_directory}");
    }

    private string LogOfShadow() => string.Join('\n', _nodes[^1].Process!.Log.Split('\n').TakeLast(30));
}
