namespace Kv.Client.Core.Secrets;

/// <summary>Makes the lines of standard output with which a CI system learns to hide a secret in its
/// log.</summary>
internal sealed class LogMasks
{
    /// <summary>Anywhere else, those lines would reveal the secret.</summary>
    public const string Unavailable = "works only in a job of GitHub Actions or Azure Pipelines";

    private readonly string _command;
    private readonly string _percent;

    private LogMasks(string command, string percent) => (_command, _percent) = (command, percent);

    /// <summary>Returns null outside of a supported system.</summary>
    public static LogMasks? Find(Func<string, string?> environment)
    {
        if (IsTrue("GITHUB_ACTIONS"))
        {
            return new("::add-mask::", "%25");
        }

        return IsTrue("TF_BUILD") ? new("##vso[task.setsecret]", "%AZP25") : null;

        bool IsTrue(string name) => "true".Equals(environment(name), StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>The systems search each line of the log by itself.</summary>
    public IEnumerable<string> CommandsFor(string secret) => secret.Split('\r', '\n')
        .Select(line => line.Trim())
        .Where(line => line.Length > 0)
        .Distinct()
        .Select(line => _command + line.Replace("%", _percent));
}
