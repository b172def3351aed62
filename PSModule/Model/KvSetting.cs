namespace Kv.PowerShell.Model;

/// <summary>A value of a setting of kvnode, and the members that have it.</summary>
public sealed class KvSetting
{
    private readonly ClusterSetting _setting;

    internal KvSetting(ClusterSetting setting) => _setting = setting;

    /// <summary>The name of the flag, without dashes.</summary>
    public string Name => _setting.Name;

    /// <summary>The effective value. Passwords are masked.</summary>
    public string Value => _setting.Value;

    /// <summary>The value of a node without settings.</summary>
    public string Default => _setting.Default;

    /// <summary>The names of the members that have this value.</summary>
    public string[] Member => _setting.Members;

    /// <summary>True if the members disagree on this setting. Different names, addresses and paths do not
    /// count.</summary>
    public bool IsInconsistent => _setting.IsInconsistent;

    /// <summary>For example "audit-log-reads: true".</summary>
    public override string ToString() => $"{Name}: {Value}";
}
