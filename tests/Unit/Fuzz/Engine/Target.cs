namespace Fuzz;

/// <summary>A parser under test.</summary>
internal abstract class Target(string name)
{
    public string Name { get; } = name;

    /// <summary>The exclusive maximum length of inputs.</summary>
    public virtual int LengthMax => 16 << 10;

    /// <summary>The number of bytes that may be allocated for an input, in addition to a thousand times its length.</summary>
    public virtual long AllocatedMax => 64 << 20;

    /// <summary>The maximum CPU time for an input.</summary>
    public virtual TimeSpan TimeMax => TimeSpan.FromSeconds(5);

    /// <summary>Whether the result depends only on the input, so that a valid one is always accepted.</summary>
    public virtual bool IsPure => true;

    /// <summary>The number of inputs in the quick run.</summary>
    public virtual int QuickInputs => 1_000;

    /// <summary>Keywords of the format.</summary>
    public virtual IEnumerable<string> Words => [];

    /// <summary>Valid inputs, created by the real encoders where possible.</summary>
    public abstract IEnumerable<byte[]> Corpus();

    /// <summary>Corrects checksums, so that inputs reach the code after their verification.</summary>
    public virtual byte[] Repair(byte[] input) => input;

    /// <summary>Parses an input and checks the result.</summary>
    /// <returns>The result. Any exception is a finding.</returns>
    public abstract Answer Run(byte[] input);
}
