namespace Kv.Client.Core;

/// <summary>Selects the planted bug of this process. The clients cannot use the switch in Core.FSharp,
/// because they do not reference that project.</summary>
internal static class ClientMutants
{
    /// <summary>The name of the bug; null for none.</summary>
    public static string? Active { get; set; } = Environment.GetEnvironmentVariable("KV_MUTANT");

    public static bool Has(string name) => Active == name;
}
