using Kv.Common.Recovery;
using Kv.Node.Api.Identity;
using Kv.Node.Options;

namespace Kv.Node.Hosting.Commands;

/// <summary>Checks the file of --identity-file, and fetches each issuer's keys.</summary>
internal static class IdentityCheck
{
    private const string What = "identities";

    public static async Task<CheckResult[]> RunAsync(NodeOptions options)
    {
        try
        {
            var rules = new IdentityRules(options.IdentityFile);
            var issuers = rules.Parse(IdentityFile.Read(options.IdentityFile));
            string[] hosts =
                [.. options.AdvertiseClientUrls.Where(url => url.IsSecure()).Select(url => url.IdnHost)];
            CheckResult[] results =
            [
                .. await Task.WhenAll(issuers.Select(CheckAsync)),
                .. rules.Kerberos is { } kerberos ? await KerberosCheck.RunAsync(kerberos, hosts) : [],
                .. rules.Warnings.Select(warning => new CheckResult(CheckGrade.Warning, What, warning)),
            ];
            return options.ListenClientUrls.Concat(options.ListenClientHttpUrls).Any(url => url.IsSecure())
                ? results
                : [.. results, new(CheckGrade.Warning, What, "these logins need TLS, but no client URL uses it")];
        }
        catch (OptionsException problem)
        {
            return [new(CheckGrade.Failed, What, problem.Message)];
        }
    }

    private static async Task<CheckResult> CheckAsync(IssuerRules issuer)
    {
        try
        {
            await issuer.Source.ReadAsync(previous: null, TimeProvider.System);
            return new(CheckGrade.Ok, What, $"read the keys of {issuer.Source.Url}; users: {string.Join(", ", issuer.Users.Keys)}");
        }
        catch (IOException problem)
        {
            return new(CheckGrade.Warning, What, $"cannot get the keys of {issuer.Source.Url}: {problem.Message}");
        }
    }
}
