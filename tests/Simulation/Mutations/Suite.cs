using System.Reflection;
using System.Runtime.Loader;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Kv.Mutations;

/// <summary>A project whose tests run in this process.</summary>
/// <param name="Seeds">The command lines of a simulator, each of which is one test. Without any, xunit finds the tests.</param>
internal sealed record Suite(string Name, string Project, params string[] Seeds)
{
    /// <summary>In the order in which they get to notice a mutation.</summary>
    public static readonly Suite[] OfCore =
    [
        new("unit", "Core.FSharp.Tests"),
        new("host", "Node.CSharp.Tests") { Filter = @"\.(DamagedRecording|ForcedCluster|LeaseClock|MembershipRules|PromotionGuard|RefusedChanges|ReplayCommand|StepWords)Tests\." },
        new("cores", "Core.Simulation", [.. Runs("", 200)]),
        new("checker", "Core.Exhaustive"),
        new("nodes", "Node.Simulation", [.. Runs("", 40), .. Runs(" --join", 12), .. Runs(" --etcd", 6)]),
    ];

    /// <summary>These use the ordinary build, because the C# compiler leaves each condition in its
    /// method.</summary>
    public static readonly Suite[] OfClients =
    [
        new("rules", "Client.Simulation")
        {
            Subject = "Kv.Client.dll",
            Group = "Simulation",
            Filter = @"(Rules|Condition|Schedule)Tests\.",
        },
        new("tasks", "Client.Simulation", [.. Runs(" --tasks", 60)])
        {
            Subject = "Kv.Client.dll",
            Group = "Simulation",
        },
        new("access", "Access.Tests") { Subject = "Kv.dll", Group = "Unit" },
    ];

    private Dictionary<string, Func<string?>>? _tests;

    /// <summary>The assembly with the mutations.</summary>
    public string Subject { get; init; } = "Kv.Core.dll";

    /// <summary>The folder of the project below tests, if the suite uses the ordinary build.</summary>
    public string? Group { get; init; }

    public string Original => Folder + Subject;

    public string Mutated => Files.FullPath($"{Files.Root}/{Subject}");

    /// <summary>Selects tests by name.</summary>
    public string Filter { get; init; } = "";

    public string Folder => Files.FullPath(Group is null
        ? $"{Files.Root}/bin/{Project}/release/"
        : $"tests/{Group}/{Project}/bin/Release/net11.0/");

    public string Program => $"{Folder}{Project}.dll";

    /// <summary>Each returns why it has failed, or null.</summary>
    public Dictionary<string, Func<string?>> Tests
    {
        get
        {
            // Tests look for their data there.
            AppContext.SetData("APP_CONTEXT_BASE_DIRECTORY", Folder);
            return _tests ??= Load();
        }
    }

    private static IEnumerable<string> Runs(string flags, int count) => Enumerable.Range(7_000_000, count).Select(seed => $"--from {seed} --seeds 1{flags}");

    private static string? Simulate(MethodInfo main, string arguments)
    {
        try
        {
            return main.Invoke(null, [arguments.Split(' ')]) is 0 ? null : "a rule is broken";
        }
        catch (TargetInvocationException failure)
        {
            return failure.InnerException!.Message;
        }
    }

    private Dictionary<string, Func<string?>> Load()
    {
        foreach (var (name, value) in JsonNode.Parse(File.ReadAllText($"{Folder}{Project}.runtimeconfig.json"))!["runtimeOptions"]!["configProperties"]!.AsObject())
        {
            AppContext.SetData(name, value!.ToString());
        }

        AssemblyLoadContext.Default.LoadFromAssemblyPath(Mutated);
        AssemblyLoadContext.Default.Resolving += (context, name) => File.Exists($"{Folder}{name.Name}.dll") ? context.LoadFromAssemblyPath($"{Folder}{name.Name}.dll") : null;
        var assembly = AssemblyLoadContext.Default.LoadFromAssemblyPath(Program);
        if (Seeds.Length > 0)
        {
            return Seeds.ToDictionary(seed => seed, Func<string?> (seed) => () => Simulate(assembly.EntryPoint!, seed));
        }

        return XunitTests.Of(assembly, Filter);
    }
}
