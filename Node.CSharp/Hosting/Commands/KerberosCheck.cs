using Kv.Common.Recovery;
using Kv.Node.Api.Identity.Kerberos;
using Kv.Node.Options;

namespace Kv.Node.Hosting.Commands;

/// <summary>Checks the section kerberos of the identity file: the keytab, the service names and the names of
/// groups.</summary>
internal static class KerberosCheck
{
    private const string What = "kerberos";

    private static readonly TimeSpan LookupLimit = TimeSpan.FromSeconds(10);

    /// <param name="hosts">The hosts in the member's client URLs with TLS.</param>
    public static async Task<CheckResult[]> RunAsync(KerberosRules rules, string[] hosts) =>
    [
        .. OperatingSystem.IsWindows() ? [DescribeWindows(hosts)] : CheckKeytab(rules.Keytab, hosts),
        .. await Task.WhenAll(rules.GroupNames.Select(CheckGroupAsync)),
    ];

    /// <summary>Compares the names in a keytab with the names that clients will request.</summary>
    public static CheckResult CheckServiceNames(string[] principals, string[] hosts)
    {
        var listing = $"the keytab has keys for {string.Join(", ", principals)}";
        var names = Array.FindAll(hosts, IsName);
        if (names.Length == 0)
        {
            return new(
                CheckGrade.Warning, What,
                $"{listing}, but no advertised client URL has a host name. "
                + "Kerberos does not use IP addresses");
        }

        // The system adds its domain to a short host name.
        var missing = Array.FindAll(names, host => !principals.Any(principal =>
            principal.StartsWith($"HTTP/{host}@", StringComparison.OrdinalIgnoreCase)
            || (!host.Contains('.')
                && principal.StartsWith($"HTTP/{host}.", StringComparison.OrdinalIgnoreCase))));
        return missing.Length == 0
            ? new(CheckGrade.Ok, What, $"{listing}. Only a login shows whether these keys are current")
            : new(
                CheckGrade.Warning, What,
                $"{listing}, but not for {ServiceNames(missing)}. Logins with that name work only if it "
                + "belongs to an account whose key is in the keytab");
    }

    /// <summary>A private folder protects a file, as the temporary folder of Update-KvCluster does.</summary>
    private static bool IsOpenToAll(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            return false;
        }

        var isOpen = File.GetUnixFileMode(path).HasFlag(UnixFileMode.OtherRead);
        for (var folder = new FileInfo(path).Directory; folder is not null; folder = folder.Parent)
        {
            isOpen &= folder.UnixFileMode.HasFlag(UnixFileMode.OtherExecute);
        }

        return isOpen;
    }

    private static bool IsName(string host) => Uri.CheckHostName(host) == UriHostNameType.Dns;

    private static string ServiceNames(string[] hosts) =>
        string.Join(", ", hosts.Select(host => $"HTTP/{host}"));

    private static CheckResult DescribeWindows(string[] hosts) => new(
        CheckGrade.Warning, What,
        "the service names were not checked. Use setspn -Q to see whether the service's account has "
        + (Array.FindAll(hosts, IsName) is { Length: > 0 } names ? ServiceNames(names) : "HTTP/HOST"));

    private static List<CheckResult> CheckKeytab(string path, string[] hosts)
    {
        try
        {
            List<CheckResult> results = [CheckServiceNames(Keytab.ReadPrincipals(path), hosts)];
            GssAcceptor.Check(path);
            if (IsOpenToAll(path))
            {
                results.Add(new(
                    CheckGrade.Warning, What,
                    $"the permissions of {path} let all users read its keys, with which they can log in "
                    + "as any account. Use chmod o-r"));
            }

            return results;
        }
        catch (Exception problem) when (problem is OptionsException or KerberosException)
        {
            return [new(CheckGrade.Failed, What, (problem as KerberosException)?.LogText ?? problem.Message)];
        }
    }

    private static async Task<CheckResult> CheckGroupAsync(string name)
    {
        var lookup = Task.Run(() => GroupLookup.FindSid(name));
        await ((Task)lookup).WaitAsync(LookupLimit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return lookup.IsCompleted && await lookup is { } sid
            ? new(CheckGrade.Ok, What, $"the group {name} has the SID {sid}")
            : new(CheckGrade.Warning, What, GroupLookup.Explain(name));
    }
}
