using Kv.Common.Options;

namespace Kv.Ctl.Output;

/// <summary>Rows with headings: a framed table, or lines with commas.</summary>
internal sealed record Table(IReadOnlyList<string> Headings, IReadOnlyList<IReadOnlyList<string>> Rows)
{
    /// <summary>Writes each row as a line, with commas between the cells.</summary>
    public void WriteSimple(Out output) => output.Lines(Rows.Select(row => string.Join(", ", row)));

    public void Write(Out output) => output.Write(GoTable.Show(Headings, Rows));
}
