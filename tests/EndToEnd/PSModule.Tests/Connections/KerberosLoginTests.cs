using Kv.Client.Core.Host;
using Kv.PowerShell.Client;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Connections;

/// <summary>Which refusals of a login let the client try another member. The domain tier has the cases with
/// real tickets.</summary>
public sealed class KerberosLoginTests
{
    [Theory]
    [InlineData(400, 3, "the client sent NTLM or another method instead of Kerberos", true)]
    [InlineData(401, 16, "send a Kerberos ticket", true)]
    [InlineData(400, 3, "no rule matches the account", false)]
    public async Task A_fallback_to_NTLM_counts_as_a_missing_ticket(
        int status, int code, string message, bool isMissing)
    {
        await using var gateway = new FakeGateway(_ => FakeReply.Error(status, code, message));
        var day = TimeSpan.FromDays(1);
        var options = new KvClientOptions { Identity = new("kerberos", null), ConnectTimeout = day };
        var runtime = new SystemRuntime();
        using var member = new HttpMember(options, KvEndpoint.Parse(gateway.Url), runtime);

        var refusal = await Assert.ThrowsAsync<AttemptException>(
            () => KerberosLogin.RunAsync(member, options, runtime, new(new("", null), day, false, default)));

        Assert.Equal(isMissing ? AttemptFault.NoCredentials : AttemptFault.Refused, refusal.Fault);
    }
}
