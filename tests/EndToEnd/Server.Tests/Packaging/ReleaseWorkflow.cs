using Harness;
using YamlDotNet.Serialization;
using YamlDotNet.Serialization.NamingConventions;

namespace ServerTests.Packaging;

/// <summary>The contents of .github/workflows/release.yml. A key that is missing here is an error, because it
/// may change what a step does. The keys of type object have no effect on the tests.</summary>
internal sealed class ReleaseWorkflow
{
    public static ReleaseWorkflow Current { get; } = new DeserializerBuilder()
        .WithNamingConvention(HyphenatedNamingConvention.Instance)
        .Build()
        .Deserialize<ReleaseWorkflow>(
            File.ReadAllText(Path.Combine(DocsPage.Repository, ".github/workflows/release.yml")));

    public object? Name { get; init; }

    public object? On { get; init; }

    public object? Permissions { get; init; }

    public object? Defaults { get; init; }

    public Dictionary<string, string> Env { get; init; } = [];

    /// <summary>The jobs in the order of the file, in which each job follows those that it needs.</summary>
    public OrderedDictionary<string, Job> Jobs { get; init; } = [];

    internal sealed class Job
    {
        public object? Name { get; init; }

        public object? Needs { get; init; }

        public object? RunsOn { get; init; }

        public object? TimeoutMinutes { get; init; }

        public object? Permissions { get; init; }

        public string? If { get; init; }

        public Strategy Strategy { get; init; } = new();

        public Dictionary<string, string> Env { get; init; } = [];

        public List<Step> Steps { get; init; } = [];

        /// <summary>The job runs once for each of these systems. Empty if the job has no matrix.</summary>
        public string[] Systems() => [.. Strategy.Matrix.Include.Select(row => row["system"])];
    }

    internal sealed class Strategy
    {
        public object? FailFast { get; init; }

        public Matrix Matrix { get; init; } = new();
    }

    internal sealed class Matrix
    {
        public List<Dictionary<string, string>> Include { get; init; } = [];
    }

    internal sealed class Step
    {
        public object? Name { get; init; }

        public string? If { get; init; }

        public string? Uses { get; init; }

        public string? Run { get; init; }

        public Dictionary<string, string> With { get; init; } = [];

        public Dictionary<string, string> Env { get; init; } = [];
    }
}
