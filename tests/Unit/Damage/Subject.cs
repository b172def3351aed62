namespace Damage;

/// <summary>A type of file, and the expected result if it is damaged.</summary>
internal abstract class Subject(string name)
{
    public string Name { get; } = name;

    /// <summary>All cases of damage to the file.</summary>
    public abstract IEnumerable<Case> Cases();

    /// <summary>Damages a copy and checks the result. Thread-safe.</summary>
    public abstract Verdict Judge(Case damage);
}
