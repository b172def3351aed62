using System.Text;
using System.Text.RegularExpressions;

namespace ServerTests.Packaging;

/// <summary>Runs the steps of the release workflow in a clone, as GitHub does after a tag is pushed. It fails
/// at an unknown action, condition or expression, so that no new step stays untested.</summary>
/// <param name="clone">A clone that already has a release in artifacts/release.</param>
/// <param name="systems">The systems of that release. Jobs for other systems do not run.</param>
internal sealed class WorkflowRun(ReleaseClone clone, string[] systems)
{
    /// <summary>The tier packages runs inside test.sh, and builds its release with release.sh.</summary>
    private static readonly string[] AlreadyRun =
        ["scripts/test.sh --standard --extended", "scripts/release.sh"];

    private static readonly string?[] TrueConditions =
        [null, "github.event_name == 'push'", "github.ref_type == 'tag'"];

    private readonly Dictionary<string, string> _artifacts = [];
    private readonly StringBuilder _output = new();

    /// <summary>Returns the output of all steps.</summary>
    public async Task<string> RunAsync(ReleaseWorkflow workflow)
    {
        foreach (var job in workflow.Jobs.Values)
        {
            foreach (var system in job.Systems() is [] ? [""] : job.Systems().Intersect(systems))
            {
                await RunJobAsync(workflow, job, system);
            }
        }

        return _output.ToString();
    }

    private async Task RunJobAsync(ReleaseWorkflow workflow, ReleaseWorkflow.Job job, string system)
    {
        RequireTrue(job.If);
        List<string> downloads = [];
        foreach (var step in job.Steps)
        {
            RequireTrue(step.If);
            if (step.Uses is not null)
            {
                RunAction(step, downloads);
            }
            else if (!AlreadyRun.Contains(step.Run))
            {
                var variables = workflow.Env.Concat(job.Env).Concat(step.Env)
                    .ToDictionary(variable => variable.Key, variable => Expand(variable.Value, system));
                _output.Append(await clone.RunAsync(Expand(step.Run!, system), variables));
            }
        }

        // The next job starts on a new machine.
        downloads.ForEach(File.Delete);
    }

    private void RunAction(ReleaseWorkflow.Step step, List<string> downloads)
    {
        switch (step.Uses!.Split('@')[0])
        {
            case "actions/checkout" or "actions/setup-dotnet":
                break;
            case "actions/upload-artifact":
                _artifacts.Add(step.With["name"], clone.PathOf(step.With["path"]));
                break;
            case "actions/download-artifact":
                downloads.Add(clone.PathOf(step.With["path"]));
                Directory.CreateSymbolicLink(downloads[^1], _artifacts[step.With["name"]]);
                break;
            default:
                throw Unknown($"action {step.Uses}");
        }
    }

    private static void RequireTrue(string? condition)
    {
        if (!TrueConditions.Contains(condition))
        {
            throw Unknown($"condition {condition}");
        }
    }

    private static string Expand(string text, string system) =>
        Regex.Replace(text, @"\$\{\{ *(.*?) *\}\}", expression => expression.Groups[1].Value switch
        {
            "matrix.system" => system,
            "github.repository" => "example/kv",
            "github.token" => "fake-token",
            _ => throw Unknown($"expression {expression}"),
        });

    private static NotSupportedException Unknown(string part) =>
        new($"The tests cannot run the workflow's {part}. Use a script, or extend {nameof(WorkflowRun)}.");
}
