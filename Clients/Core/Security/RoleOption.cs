namespace Kv.Client.Core.Security;

/// <summary>The names of the options of a role in the API.</summary>
internal static class RoleOption
{
    public const string ExcludeSecrets = "exclude-secrets";

    public const string Audit = "audit";
}
