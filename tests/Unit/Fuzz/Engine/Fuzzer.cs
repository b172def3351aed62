using System.Text;

namespace Fuzz;

/// <summary>Runs one target: creates an input, passes it to the parser, and checks the result. It does not measure coverage;
/// instead, inputs with a new kind of result join the pool of inputs to mutate.</summary>
internal sealed class Fuzzer
{
    private const int PoolMax = 4_000;

    private const int AllocatedPerByte = 1_000;

    private readonly Target _target;
    private readonly Random _random;
    private readonly Mutator _mutator;
    private readonly List<byte[]> _pool;
    private readonly HashSet<string> _shapes = [];
    private readonly HashSet<string> _known = [];

    public Fuzzer(Target target, int seed)
    {
        _target = target;
        _random = new Random(seed);
        _pool = [.. target.Corpus()];
        _mutator = new Mutator(_random, [.. target.Words.Select(Encoding.UTF8.GetBytes)], target.LengthMax);
    }

    public long Inputs { get; private set; }

    public long AcceptedInputs { get; private set; }

    /// <summary>Called with each input before the parser runs.</summary>
    public Action<byte[]>? OnInput { get; init; }

    /// <summary>Called once for each cause of failure.</summary>
    public Action<Finding>? OnFinding { get; init; }

    /// <summary>Runs the inputs of the corpus, which must all be accepted.</summary>
    public void TryCorpus()
    {
        foreach (var input in _pool.ToArray())
        {
            if (Try(input) is { IsAccepted: false } answer && _target.IsPure)
            {
                Report(new Finding("corpus " + answer.Shape, input, $"a valid input is refused: {answer.Shape}"));
            }
        }
    }

    /// <summary>Creates and runs one input.</summary>
    public void Step()
    {
        var input = _mutator.Next(_pool);
        if (_random.Next(4) != 0)
        {
            input = _target.Repair(input);
        }

        if (Try(input) is { } answer && _pool.Count < PoolMax && _shapes.Add($"{answer.IsAccepted} {Finding.Shape(answer.Shape)}"))
        {
            _pool.Add(input);
        }
    }

    /// <summary>Runs an input. Returns null if it causes no finding.</summary>
    public static Finding? Check(Target target, byte[] input, out Answer answer)
    {
        // Measure CPU time, which does not depend on the load of the machine.
        var started = Environment.CpuUsage.TotalTime;
        var before = GC.GetTotalAllocatedBytes();
        answer = default;
        try
        {
            answer = target.Run(input);
        }
        // Any exception is a finding.
        catch (Exception problem)
        {
            return Finding.Of(input, problem);
        }

        var (used, allocated) = (Environment.CpuUsage.TotalTime - started, GC.GetTotalAllocatedBytes() - before);
        return used > target.TimeMax ? new Finding("slow", input, $"it used {used} of CPU time")
            : allocated > target.AllocatedMax + ((long)input.Length * AllocatedPerByte)
                ? new Finding("large", input, $"it allocated {allocated} bytes for {input.Length}")
            : null;
    }

    private Answer? Try(byte[] input)
    {
        Inputs++;
        OnInput?.Invoke(input);
        if (Check(_target, input, out var answer) is { } finding)
        {
            Report(finding);
            return null;
        }

        AcceptedInputs += answer.IsAccepted ? 1 : 0;
        return answer;
    }

    private void Report(Finding finding)
    {
        if (_known.Add(finding.Key))
        {
            OnFinding?.Invoke(finding);
        }
    }
}
