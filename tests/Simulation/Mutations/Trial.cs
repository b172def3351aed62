using System.Collections.Concurrent;
using System.Text.Json;

namespace Kv.Mutations;

/// <summary>Finds out whether one suite notices mutations.</summary>
internal sealed class Trial
{
    private readonly ConcurrentStack<Worker> _idle = [];
    private readonly string _folder;
    private readonly TestRun[] _tests;

    /// <summary>Often fails for the next mutation too.</summary>
    private TestRun? _lastFailed;

    /// <summary>Runs all tests without a mutation, to learn which mutations each can notice.</summary>
    public Trial(Suite suite)
    {
        (Name, _folder) = (suite.Name, Files.ResultsOf(suite));
        var runs = Files.Remember($"{_folder}/tests.json", () => JsonSerializer.Serialize(MustPass(null)));
        _tests = [.. JsonSerializer.Deserialize<TestRun[]>(runs)!.OrderBy(run => run.CpuSeconds)];
    }

    public string Name { get; }

    public bool Reaches(Mutation mutation) => _tests.Any(test => test.Reached.Contains(mutation.Id));

    /// <summary>Returns the first test that fails, or an empty text. Runs the quickest tests whose usual times fit the limit, but at least one.</summary>
    public string Run(Mutation mutation, int seconds) => Files.Remember($"{_folder}/{mutation.Id}-{seconds}", () =>
    {
        var spent = 0.0;
        var tests = _tests.Where(test => test.Reached.Contains(mutation.Id)).TakeWhile((test, position) => (spent += test.CpuSeconds) < seconds || position == 0);
        foreach (var test in tests.OrderByDescending(test => test == _lastFailed))
        {
            var request = new Request(Name, test.Test, mutation.Id, CallsMax: (100 * test.Calls) + 10_000_000);
            if (Send(request) is [{ Failure: null }])
            {
                continue;
            }

            // An earlier mutation may have damaged the process, or something else may have killed it.
            MustPass(test.Test);
            if (Send(request) is not [{ Failure: null }] and var runs)
            {
                _lastFailed = test;
                return runs is null ? $"{test.Test} (crashes or hangs)" : test.Test;
            }
        }

        return "";
    });

    private TestRun[]? Send(Request request)
    {
        var worker = _idle.TryPop(out var warm) ? warm : new Worker();
        var runs = worker.Run(request);
        _idle.Push(worker);
        return runs;
    }

    private TestRun[] MustPass(string? test)
    {
        var runs = Send(new(Name, test)) ?? throw new InvalidDataException($"the suite {Name} crashes without a mutation; see {Files.Errors}");
        string[] failed = [.. runs.Where(run => run.Failure is not null).Select(run => $"{run.Test}: {run.Failure}")];
        return failed.Length == 0 ? runs : throw new InvalidDataException($"the suite {Name} fails without a mutation:\n{string.Join('\n', failed)}");
    }
}
