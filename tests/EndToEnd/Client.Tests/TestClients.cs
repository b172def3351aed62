namespace Kv.Client.Tests;

/// <summary>Gives the .NET client time limits that a busy machine does not reach. A test of a limit names it
/// in its connection string, which overrides them.</summary>
internal static class TestClients
{
    public static string Settings(string connectionString) =>
        $"Timeout=120;FailoverTimeout=120;LockTimeToLive=600;{connectionString}";

    public static KvClient Client(string connectionString) => new(Settings(connectionString));
}
