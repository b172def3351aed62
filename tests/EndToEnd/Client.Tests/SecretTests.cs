using Grpc.Core;
using Kv.Client.Core.Messages;
using Kv.Client.Transport;
using NSubstitute;

namespace Kv.Client.Tests;

[Collection(SharedServer.Name)]
public sealed class SecretTests(SharedServer server)
{
    private readonly KvClient _kv = server.Client;

    [Fact]
    public async Task Text_and_bytes_are_read_as_they_were_written()
    {
        var revision = await _kv.PutSecretAsync("secret/text", "pässword\n");
        await _kv.PutSecretAsync("secret/bytes", [0xff, 0, 10]);

        var text = (await _kv.GetSecretAsync("secret/text"))!;
        var bytes = (await _kv.GetSecretAsync("secret/bytes"))!;

        Assert.Equal(("secret/text", "pässword\n", true), (text.Key, text.Value.ToString(), text.IsText));
        Assert.Equal(revision, text.ModRevision);
        Assert.Equal(("FF000A", false), (Convert.ToHexString(bytes.Value.Bytes.Span), bytes.IsText));
        Assert.Null(await _kv.GetSecretAsync("secret/missing"));
    }

    [Fact]
    public async Task A_list_describes_only_the_secrets_of_a_prefix()
    {
        var date = new DateTimeOffset(2030, 4, 1, 0, 0, 0, TimeSpan.Zero);
        await _kv.Transaction().Put("listed/plain", "1").PutSecret("listed/a", "1").RotateBy(date)
            .PutSecret("listed/b", "2").CommitAsync();

        var secrets = await _kv.ListSecretsAsync("listed/");

        Assert.Equal(
            [("listed/a", date), ("listed/b", null)], secrets.Select(one => (one.Key, one.RotateBy)));
        Assert.NotNull(secrets[0].Created);
        Assert.Equal(["(anyone)"], secrets[0].Readers);
        Assert.False(secrets[0].IsComplete);
    }

    [Fact]
    public async Task A_reference_of_only_zeros_is_a_plain_value_as_on_the_server()
    {
        var zeros = "kv-secret:" + new string('0', 32);
        await _kv.PutAsync("secret/zeros", zeros);

        Assert.Equal(zeros, (await _kv.GetAsync("secret/zeros"))!.Value.ToString());
    }

    [Fact]
    public async Task A_secret_is_neither_read_nor_written_like_a_plain_key()
    {
        await _kv.PutSecretAsync("secret/kept", "marked");
        await _kv.PutAsync("secret/plain", "1");

        var entry = (await _kv.GetAsync("secret/kept"))!;

        Assert.True(entry.IsSecret);
        Assert.False((await _kv.GetAsync("secret/plain"))!.IsSecret);
        var misuse = Assert.Throws<InvalidOperationException>(() => entry.Value);
        Assert.Contains("GetSecretAsync", misuse.Message);
        var write = await Assert.ThrowsAsync<KvException>(() => _kv.PutAsync("secret/kept", "plain"));
        Assert.Contains("is a secret", write.Message);
        var compare = await Assert.ThrowsAsync<KvException>(
            () => _kv.Transaction().If(KvCondition.HasValue("secret/kept", "plain")).CommitAsync());
        Assert.Contains("compare its revision", compare.Message);
        var read = await Assert.ThrowsAsync<KvException>(() => _kv.GetSecretAsync("secret/plain"));
        Assert.Contains("is not a secret", read.Message);
    }

    [Fact]
    public async Task A_transaction_writes_secrets_with_its_conditions_lease_and_comment()
    {
        await using var lease = await _kv.GrantLeaseAsync(TimeSpan.FromHours(1));
        Task<KvTransactionResult> CommitAsync() => _kv.Transaction().If(KvCondition.Missing("login/user"))
            .Put("login/user", "anna").PutSecret("login/password", "first", lease)
            .Else().PutSecret("login/password", "second")
            .WithComment("rotation").CommitAsync();

        var first = await CommitAsync();

        var change = await _kv.GetHistoryAsync("login/password").SingleAsync();
        Assert.Equal((first.Revision, lease.Id), (change.Revision, change.Entry!.LeaseId));
        Assert.Equal("rotation", change.Record!.Comment);
        Assert.Equal("first", (await _kv.GetSecretAsync("login/password"))!.Value.ToString());
        Assert.False((await CommitAsync()).Succeeded);
        Assert.Equal("second", (await _kv.GetSecretAsync("login/password"))!.Value.ToString());
    }

    [Fact]
    public async Task A_rotation_can_be_undone_until_the_secret_is_cleared()
    {
        var first = await _kv.PutSecretAsync("rotated/a", "first");
        var second = await _kv.PutSecretAsync("rotated/a", "second");
        KvChangeOptions withSecrets = new() { IncludeSecrets = true };
        await _kv.RestorePrefixAsync("rotated/", first, withSecrets);

        Assert.Equal(1, await _kv.ClearSecretAsync("rotated/a"));

        await Assert.ThrowsAnyAsync<KvException>(
            () => _kv.RestorePrefixAsync("rotated/", second, withSecrets));
        Assert.Equal("first", (await _kv.GetSecretAsync("rotated/a"))!.Value.ToString());
    }

    [Theory]
    [InlineData("n1.invalid:2379", true)]
    [InlineData("http://n1.invalid:2379", false)]
    public async Task A_secret_needs_TLS_or_an_explicit_http_for_another_machine(string other, bool isRefused)
    {
        using var connection = new Connection(KvClientOptions.Parse(server.ConnectionString).ToSettings());
        // The settings also list the other machine, but this channel reaches only the test server.
        var settings = connection.Settings with { Endpoints = [server.Server.Endpoint, other] };

        var errors = new[]
        {
            await TrySendAsync(new StoreSecretsRequest()), await TrySendAsync(new ReadSecretsRequest()),
            await TrySendAsync(new SaveDataKeysRequest()),
        };

        var refusal = $"a secret would be sent to {other} unencrypted";
        Assert.All(errors, error => Assert.Equal(isRefused ? refusal : null, error?.Message.Split(": ")[0]));
        Assert.All(
            errors.OfType<KvException>(), one => Assert.Equal(StatusCode.FailedPrecondition, one.StatusCode));
        Assert.Null(await TrySendAsync(new RangeRequest { Key = [1] }));

        async Task<Exception?> TrySendAsync<T>(ApiRequest<T> request)
            where T : Response => await Record.ExceptionAsync(() => connection.Core.RunAsync(
            async (member, attempt) =>
            {
                using var channel = new MemberChannel(settings, connection.Endpoints[0], member);
                return await channel.CallAsync(request, attempt);
            },
            new(IsRepeatable: true),
            CancellationToken.None));
    }

    [Fact]
    public async Task A_substitute_can_return_secrets()
    {
        var kv = Substitute.For<IKvClient>();
        kv.GetAsync("a").Returns(KvFakes.SecretEntry("a"));
        kv.GetSecretAsync("a").Returns(KvFakes.Secret("a", "text"));
        Assert.True((await kv.GetAsync("a"))!.IsSecret);
        Assert.Equal("text", (await kv.GetSecretAsync("a"))!.Value.ToString());
    }
}
