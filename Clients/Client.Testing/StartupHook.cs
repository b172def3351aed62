using System.Diagnostics;

/// <summary>Runs inside the test server, and ends it with its parent, even a killed one: the system then closes the server's standard
/// input. .NET requires this name, without a namespace.</summary>
internal static class StartupHook
{
    public const string DirectoryVariable = "KVTESTING_DIRECTORY";

    public static void Initialize() => new Thread(EndWithInput) { IsBackground = true }.Start();

    private static void EndWithInput()
    {
        try
        {
            Console.OpenStandardInput().CopyTo(Stream.Null);
            Directory.Delete(Environment.GetEnvironmentVariable(DirectoryVariable)!, recursive: true);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // Windows does not delete open files.
        }

        Process.GetCurrentProcess().Kill();
    }
}
