namespace Harness;

/// <summary>Election timeouts for clusters in tests.</summary>
internal static class Elections
{
    /// <summary>Far longer than a busy machine stalls a member. Leases then last at least 15 seconds.</summary>
    public const string RareMs = "10000";

    /// <summary>The flag for clusters in which only the test may cause an election.</summary>
    public const string Rare = "--election-timeout=" + RareMs;

    /// <summary>The flag for measurements, and for tests of failover. Give these tests the trait Runs=alone.</summary>
    public const string AsShipped = "--election-timeout=1000";
}
