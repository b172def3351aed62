using System.Text;

namespace Kv.PlantedBugs;

/// <summary>The copy of the sources that contains all bugs.</summary>
public static class ScratchCopy
{
    private static readonly string[] Projects =
    [
        "Clients/Client.CSharp", "Clients/Core", "Common", "Core.FSharp", "Node.CSharp", "tests/Simulation",
        "tests/Support/Node.Doubles", "tests/Unit/Core.FSharp.Tests",
    ];

    private static readonly string[] RootFiles =
    [
        "Directory.Build.props", "Directory.Packages.props", "THIRD-PARTY-NOTICES.txt",
        "tests/Directory.Build.props", "tests/Support/XunitProgram.cs", "tests/Support/XunitProgram.fs",
    ];

    /// <summary>Returns the text of the files with bugs, by relative path.</summary>
    /// <exception cref="InvalidDataException">A patch does not apply.</exception>
    public static Dictionary<string, string> PatchedFiles(string repository) =>
        Bug.All.SelectMany(bug => bug.Hunks).GroupBy(hunk => hunk.File)
            .ToDictionary(file => file.Key, file => Hunk.Apply(File.ReadAllText(Path.Combine(repository, file.Key)), file));

    /// <summary>Creates or updates the copy. Unchanged files keep their times, so that builds are incremental.</summary>
    public static void Write(string repository, string copy)
    {
        byte[] Read(string name) => File.ReadAllBytes(Path.Combine(repository, name));
        var files = Projects.SelectMany(project => Sources(repository, project)).Concat(RootFiles).ToDictionary(name => name, Read);
        files["Directory.Build.targets"] = Read("tests/Simulation/Mutants/Overlay/Overlay.targets");
        foreach (var (name, text) in PatchedFiles(repository))
        {
            files[name] = Encoding.UTF8.GetBytes(text);
        }

        foreach (var (name, content) in files)
        {
            var path = Path.Combine(copy, name);
            if (!File.Exists(path) || !File.ReadAllBytes(path).SequenceEqual(content))
            {
                Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                File.WriteAllBytes(path, content);
            }
        }

        foreach (var name in Sources(copy, "").Except(files.Keys))
        {
            File.Delete(Path.Combine(copy, name));
        }
    }

    /// <summary>Lists the files below a folder, except build output, relative to the root.</summary>
    public static IEnumerable<string> Sources(string root, string folder) =>
        from path in Directory.GetFiles(Path.Combine(root, folder), "*", SearchOption.AllDirectories)
        let parts = Path.GetRelativePath(root, path).Split(Path.DirectorySeparatorChar)
        where !parts.Any(part => part is "bin" or "obj" or "TestResults")
        select string.Join('/', parts);

    private static void Main() => Write(".", "artifacts/mutants");
}
