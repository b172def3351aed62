using System.Security.Cryptography;

namespace Kv.Mutations;

/// <summary>Paths, relative to the repository.</summary>
internal static class Files
{
    public const string Root = "artifacts/mutations";
    public const string Errors = Root + "/errors.log";
    public const string Survivors = "tests/Simulation/Mutations/survivors.txt";

    private static readonly Lock Appending = new();

    /// <summary>xunit changes the current directory when it runs a test.</summary>
    private static readonly string Repository = Environment.CurrentDirectory;

    public static string FullPath(string path) => Path.GetFullPath(path, Repository);

    /// <summary>Returns the folder for a suite's results. They are valid as long as its files, this program and the mutations stay the same.</summary>
    public static string ResultsOf(Suite suite)
    {
        var files = Directory.GetFiles(suite.Folder, "*", SearchOption.AllDirectories).Concat(Directory.GetFiles("tests/testdata/raft")).Order(StringComparer.Ordinal)
            .Concat([suite.Mutated, typeof(Files).Assembly.Location]);
        var hash = SHA256.HashData([.. files.SelectMany(file => SHA256.HashData(File.ReadAllBytes(file)))]);
        return Directory.CreateDirectory($"{Root}/results/{suite.Name}-{Convert.ToHexStringLower(hash, 0, 6)}").FullName;
    }

    public static void Append(string path, string? line)
    {
        lock (Appending)
        {
            File.AppendAllText(path, line + "\n");
        }
    }

    /// <summary>Returns a file's text, and creates it first if necessary. An interruption leaves no partial file.</summary>
    public static string Remember(string path, Func<string> compute)
    {
        if (!File.Exists(path))
        {
            File.WriteAllText(path + ".part", compute());
            File.Move(path + ".part", path);
        }

        return File.ReadAllText(path);
    }
}
