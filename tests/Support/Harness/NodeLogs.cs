using System.Reflection;
using Xunit.v3;

namespace Harness;

/// <summary>Collects the logs and recordings of each test's servers in the directory TEST_NODE_LOGS. scripts/test.sh deletes it
/// if the suite passes.</summary>
internal static class NodeLogs
{
    private static readonly AsyncLocal<string?> Test = new();

    private static int _count;

    /// <summary>Null if nothing is collected.</summary>
    public static string? Root { get; } = Environment.GetEnvironmentVariable("TEST_NODE_LOGS") is { Length: > 0 } root ? root : null;

    /// <summary>Creates a directory for a server of the current test. Returns null if nothing is collected.</summary>
    public static string? NewDirectory(string name)
    {
        var test = Test.Value ?? $"setup-{Environment.ProcessId}";
        return Root is null ? null : Directory.CreateDirectory(Path.Combine(Root, test, $"{Interlocked.Increment(ref _count)}-{name}")).FullName;
    }

    /// <summary>Copies all logs and recordings below a directory.</summary>
    public static void Keep(string source, string? destination)
    {
        if (destination is null || !Directory.Exists(source))
        {
            return;
        }

        try
        {
            var options = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
            foreach (var file in Directory.EnumerateFiles(source, "*", options).Where(file => Path.GetExtension(file) is ".log" or ".rec"))
            {
                var copy = Path.Combine(destination, Path.GetRelativePath(source, file));
                Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
                File.Copy(file, copy, overwrite: true);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Tests break disks and permissions on purpose.
            File.WriteAllText(Path.Combine(destination, "incomplete.log"), failure.Message);
        }
    }

    /// <summary>Names the directories of an assembly's evidence after its tests.</summary>
    [AttributeUsage(AttributeTargets.Assembly)]
    public sealed class ByTestAttribute : BeforeAfterTestAttribute
    {
        public override void Before(MethodInfo methodUnderTest, IXunitTest test) =>
            Test.Value = $"{methodUnderTest.ReflectedType!.Name}.{methodUnderTest.Name}";
    }
}
