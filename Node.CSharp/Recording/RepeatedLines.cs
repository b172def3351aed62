using System.Globalization;

namespace Kv.Node.Recording;

/// <summary>Summarizes frequent events: commits, and refused or dropped requests.</summary>
internal sealed class RepeatedLines
{
    /// <summary>Maximum period for a summary of commits.</summary>
    private static readonly TimeSpan CommitSpan = TimeSpan.FromSeconds(10);

    /// <summary>Maximum period for a summary of other events.</summary>
    private static readonly TimeSpan OtherSpan = TimeSpan.FromMinutes(1);

    private readonly List<Sum> _sums = [];

    /// <summary>Adds a number of identical events.</summary>
    public void Add(ReplayLine line, int count)
    {
        var sum = _sums.Find(sum => sum.First.Kind == line.Kind && sum.First.Text == line.Text);
        if (sum is null)
        {
            _sums.Add(sum = new Sum(line));
        }

        sum.Count += count;
        sum.Last = line.Time;
    }

    /// <summary>Adds an advance of the commit index.</summary>
    public void Commit(ReplayLine line, ulong from, ulong to)
    {
        var sum = _sums.Find(sum => sum.IsCommit);
        if (sum is null)
        {
            _sums.Add(sum = new Sum(line) { IsCommit = true, From = from });
        }

        (sum.To, sum.Last) = (to, line.Time);
    }

    /// <summary>Removes and returns the summaries that are due at the given time, or all of them.</summary>
    public IEnumerable<ReplayLine> Take(DateTimeOffset? now)
    {
        for (var i = 0; i < _sums.Count;)
        {
            var sum = _sums[i];
            if (now - sum.First.Time < (sum.IsCommit ? CommitSpan : OtherSpan))
            {
                i++;
                continue;
            }

            _sums.RemoveAt(i);
            yield return sum.First with { Text = sum.Text };
        }
    }

    private sealed class Sum(ReplayLine first)
    {
        public ReplayLine First { get; } = first;

        public DateTimeOffset Last { get; set; } = first.Time;

        public bool IsCommit { get; init; }

        public int Count { get; set; }

        public ulong From { get; init; }

        public ulong To { get; set; }

        public string Text => IsCommit
            ? string.Create(CultureInfo.InvariantCulture, $"commits {From} → {To}{Within}")
            : Count == 1 ? First.Text : string.Create(CultureInfo.InvariantCulture, $"{First.Text} ({Count} times{Within})");

        private string Within => Last == First.Time ? "" : $" in {ReplayDescriber.Show(Last - First.Time)}";
    }
}
