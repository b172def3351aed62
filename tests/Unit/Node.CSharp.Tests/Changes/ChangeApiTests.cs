using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Grpc.Core;
using Kv.Common.Protos;
using Kv.Common.Protos.Changes;
using Kv.Node.Tests.Http;
using Xunit;
using static Kv.Node.Tests.Grpc.Requests;
using ChangesClient = Kv.Common.Protos.Changes.Changes.ChangesClient;

namespace Kv.Node.Tests.Changes;

/// <summary>Tests the service Changes from a client's perspective.</summary>
public sealed class ChangeApiTests(NodeFixture fixture) : IClassFixture<NodeFixture>
{
    private readonly RunningNode _node = fixture.Node;
    private readonly ChangesClient _changes = new(fixture.Node.Channel);

    private long Revision => _node.Engine.Store.State.Revision;

    [Fact]
    public async Task A_change_above_the_ordinary_size_is_one_revision_that_is_listed_in_pages()
    {
        var change = Puts("paged/", count: 3_000, valueBytes: 2_000);
        var first = (await _changes.ApplyAsync(change, Comment("first"))).Header.Revision;
        var second = (await _changes.ApplyAsync(change, Comment("second"))).Header.Revision;
        var third = (await _changes.ApplyAsync(change)).Header.Revision;
        Assert.Equal((first + 1, first + 2), (second, third));

        var request = new ListRequest { Key = Text("paged/"), RangeEnd = Text("paged0"), Limit = 2 };
        List<Change> listed = [];
        do
        {
            var page = await _changes.ListAsync(request);
            Assert.InRange(page.CalculateSize(), 1, 4 << 20);
            listed.AddRange(page.Changes);
            request.PageToken = page.PageToken;
        }
        while (!request.PageToken.IsEmpty);

        var keys = change.Txn.Success.Select(put => put.RequestPut.Key).ToList();
        Assert.Equal(
            keys.Select(key => (third, "", key)).Concat(keys.Select(key => (second, "second", key))),
            listed.SelectMany(part => part.Events, (part, one) => (part.Revision, part.Comment, one.Kv.Key)));
        Assert.All(
            listed.SelectMany(part => part.Events), one => Assert.Equal(2_000, one.PrevKv.Value.Length));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_large_change_and_its_comment_also_work_as_JSON(bool isChunked)
    {
        var body = Puts("json/", count: 3_000, valueBytes: 2_000).ToString();
        using var request = new HttpRequestMessage(HttpMethod.Post, "/v3/changes/apply");
        request.Content = new StringContent(body);
        request.Headers.TransferEncodingChunked = isChunked;
        request.Headers.Add(isChunked ? "Kv-Comment" : "Grpc-Metadata-Kv-Comment", "gr%C3%BC%C3%9F%0Adich");
        var before = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        using var response = await _node.Http.SendAsync(request);
        Assert.True((bool?)JsonNode.Parse(await response.Content.ReadAsStringAsync())!["succeeded"]);

        var list = $$"""{"key":"{{Text("json/000007").ToBase64()}}","limit":"1","keys_only":true}""";
        var change = JsonNode.Parse((await _node.PostAsync("/v3/changes/list", list)).Body)!["changes"]![0]!;
        Assert.Equal("grüß\ndich", (string?)change["comment"]);
        var time = long.Parse((string)change["time"]!, provider: null);
        Assert.InRange(time, before, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        Assert.Null(change["events"]!.AsArray().Single()!["kv"]!["value"]);
    }

    [Fact]
    public async Task The_writes_of_etcds_API_take_a_comment()
    {
        var keys = new KV.KVClient(_node.Channel);
        await keys.PutAsync(new() { Key = Text("commented") }, Comment("put"));
        await keys.TxnAsync(Then(Put("commented")), Comment("txn"));
        await keys.DeleteRangeAsync(new() { Key = Text("commented") }, Comment("delete"));

        var listed = await _changes.ListAsync(new() { Key = Text("commented") });
        Assert.Equal(["delete", "txn", "put"], listed.Changes.Select(change => change.Comment));
        Assert.Equal(Event.Types.EventType.Delete, listed.Changes[0].Events.Single().Type);
    }

    [Theory]
    [InlineData("100%", 1, "not percent-encoded UTF-8")]
    [InlineData("%FF", 1, "not percent-encoded UTF-8")]
    [InlineData("%41", 1_001, "exceeds the limit of 1000 bytes")]
    public async Task An_invalid_comment_is_refused(string part, int count, string error)
    {
        Metadata headers = [new("kv-comment", string.Concat(Enumerable.Repeat(part, count)))];
        await RefusedAsync(Puts("refused/", 1, 1), StatusCode.InvalidArgument, error, headers);
    }

    [Theory]
    [InlineData("continues=0")]
    [InlineData("continues=-1")]
    [InlineData("undoes=1,other")]
    public async Task An_invalid_link_is_refused(string link) => await RefusedAsync(
        Puts("refused/", 1, 1), StatusCode.InvalidArgument, "header kv-change", [new("kv-change", link)]);

    [Fact]
    public async Task A_whole_change_is_listed_in_pages_with_its_links_and_plain_comments()
    {
        var first = (await _changes.ApplyAsync(Puts("head/", 4, 1_000_000))).Header.Revision;
        await _changes.ApplyAsync(Puts("between/", 1, 1));
        Metadata headers = [.. Comment("why"), new("kv-change", $"continues={first},undoes=1")];
        await _changes.ApplyAsync(Puts("tail/", 4, 1_000_000), headers);

        var request = new ListRequest { Key = Text("\0"), RangeEnd = Text("\0"), WholeChange = true };
        (request.MinRevision, request.MaxRevision) = (first, first);
        List<Change> listed = [];
        do
        {
            var page = await _changes.ListAsync(request);
            Assert.True(page.IsWholeChange);
            listed.AddRange(page.Changes);
            request.PageToken = page.PageToken;
        }
        while (!request.PageToken.IsEmpty);

        Assert.Equal(8, listed.Sum(part => part.Events.Count));
        Assert.Equal(
            [(first + 2, "why", first, 1L), (first, "", 0L, 0L)],
            listed.Select(part => (part.Revision, part.Comment, part.Continues, part.Undoes)).Distinct());
    }

    [Fact]
    public async Task A_repeated_change_succeeds_although_its_condition_no_longer_holds()
    {
        var change = Puts("once/", count: 2, valueBytes: 1);
        change.Counts.Add(new KeyCount { Key = Text("once/"), RangeEnd = Text("once0"), Count = 0 });
        change.Txn.Failure.Add(new RequestOp { RequestRange = new() { Key = Text("once/000001") } });
        change.Id = Text("0123456789abcdef");
        var first = await _changes.ApplyAsync(change);
        await _changes.ApplyAsync(Puts("other/", 1, 1));

        Assert.Equal((true, 0), (first.Succeeded, first.Responses.Count));
        Assert.Equal(first, await _changes.ApplyAsync(change));
        change.Id = Text("fedcba9876543210");
        var other = await _changes.ApplyAsync(change);
        Assert.False(other.Succeeded);
        Assert.Equal(1, other.Responses.Single().ResponseRange.Kvs.Single().Value.Length);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_check_finds_what_the_real_change_refuses(bool isCheck)
    {
        var oversized = Puts("big/", count: 1, valueBytes: 1_600_000, isCheck);
        await RefusedAsync(oversized, StatusCode.InvalidArgument, "\"big/000000\" and its value");

        var leased = Puts("leased/", count: 2, valueBytes: 1, isCheck);
        leased.Txn.Success[1].RequestPut.Lease = 77;
        await RefusedAsync(leased, StatusCode.NotFound, "lease not found");

        var twice = Puts("twice/", count: 1, valueBytes: 1, isCheck);
        twice.Txn.Success.Add(twice.Txn.Success[0]);
        await RefusedAsync(twice, StatusCode.InvalidArgument, "duplicate key");

        var nested = new ApplyRequest { Txn = Then(Txn([])), CheckOnly = isCheck };
        await RefusedAsync(nested, StatusCode.InvalidArgument, "only puts and deletes");
    }

    [Fact]
    public async Task A_check_writes_nothing()
    {
        var index = _node.Engine.Store.State.AppliedIndex;
        Assert.True((await _changes.ApplyAsync(Puts("checked/", 2, 1, isCheck: true))).Succeeded);
        Assert.Equal(index, _node.Engine.Store.State.AppliedIndex);
    }

    [Fact]
    public async Task A_change_that_exceeds_the_quota_does_not_stop_other_writes()
    {
        await using var node = await RunningNode.StartAsync(
            configure: options => options with { QuotaBackendBytes = 3_000_000 });
        var changes = new ChangesClient(node.Channel);
        foreach (var isCheck in new[] { true, false })
        {
            var change = Puts("full/", count: 4, valueBytes: 1_000_000, isCheck);
            var error = await Assert.ThrowsAsync<RpcException>(async () => await changes.ApplyAsync(change));
            Assert.Equal("etcdserver: mvcc: database space exceeded", error.Status.Detail);
        }

        Assert.True((await changes.ApplyAsync(Puts("fits/", 2, 1))).Succeeded);
        Assert.Empty(node.Engine.Store.State.Alarms);
    }

    [Fact]
    [Trait("Tier", "extended")]
    public async Task The_errors_name_the_limit_that_was_exceeded()
    {
        const StatusCode Invalid = StatusCode.InvalidArgument;
        await RefusedAsync(Puts("k", 200_001, 0), Invalid, "200001 operations, but the limit is 200000");
        await RefusedAsync(Puts("k", 64, 1 << 20), Invalid, "but the limit is 67108864");

        var empty = new ApplyRequest { Txn = Then([.. Enumerable.Repeat(new RequestOp(), 3_000_001)]) };
        await RefusedAsync(empty, Invalid, "limit of 3000000 fields");
        var objects = string.Join(',', Enumerable.Repeat("{}", 1_500_000));
        var (_, body) = await _node.PostAsync("/v3/changes/apply", $$"""{"counts":[{{objects}}]}""");
        Assert.Contains("limit of 1000000 fields", body, StringComparison.Ordinal);
    }

    /// <summary>Together, the three announced messages exceed the memory for large requests.</summary>
    [Fact]
    [Trait("Tier", "extended")]
    public async Task A_request_whose_deadline_passes_while_it_arrives_returns_its_memory()
    {
        var start = new byte[3 << 20];
        BinaryPrimitives.WriteInt32BigEndian(start.AsSpan(1), 100 << 20);
        for (var i = 0; i < 3; i++)
        {
            var body = new Pipe(new PipeOptions(pauseWriterThreshold: 0));
            await body.Writer.WriteAsync(start);
            using var request = new HttpRequestMessage(HttpMethod.Post, "/kvpb.Changes/Apply");
            (request.Version, request.VersionPolicy) = (new(2, 0), HttpVersionPolicy.RequestVersionExact);
            request.Content = new StreamContent(body.Reader.AsStream());
            request.Content.Headers.ContentType = new("application/grpc");
            request.Headers.Add("grpc-timeout", "1S");
            using var response = await _node.Http.SendAsync(request);
            Assert.Equal([$"{(int)StatusCode.DeadlineExceeded}"], response.Headers.GetValues("grpc-status"));
        }
    }

    [Fact]
    public async Task A_page_whose_revision_was_compacted_is_refused()
    {
        await _changes.ApplyAsync(Puts("gone/", count: 4, valueBytes: 1_000_000));
        var request = new ListRequest { Key = Text("gone/"), RangeEnd = Text("gone0") };
        request.PageToken = (await _changes.ListAsync(request)).PageToken;
        await _changes.ApplyAsync(Puts("other/", 1, 1));
        await new KV.KVClient(_node.Channel).CompactAsync(new() { Revision = Revision });

        var error = await Assert.ThrowsAsync<RpcException>(async () => await _changes.ListAsync(request));
        Assert.Equal(StatusCode.OutOfRange, error.StatusCode);
    }

    private static Metadata Comment(string text) => [new("kv-comment", Uri.EscapeDataString(text))];

    private static ApplyRequest Puts(string prefix, int count, int valueBytes, bool isCheck = false)
    {
        var value = ByteString.CopyFrom(new byte[valueBytes]);
        var puts = Enumerable.Range(0, count)
            .Select(i => new PutRequest { Key = Text($"{prefix}{i:d6}"), Value = value })
            .Select(put => new RequestOp { RequestPut = put });
        return new() { Txn = new() { Success = { puts } }, CheckOnly = isCheck, AllowLarge = true };
    }

    private async Task RefusedAsync(
        ApplyRequest change, StatusCode code, string text, Metadata? headers = null)
    {
        var before = Revision;
        var error = await Assert.ThrowsAsync<RpcException>(
            async () => await _changes.ApplyAsync(change, headers));
        Assert.Contains(text, error.Status.Detail, StringComparison.Ordinal);
        Assert.Equal((code, before), (error.StatusCode, Revision));
    }
}
