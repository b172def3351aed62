using Kv.Core.Apply;

namespace Kv.Node.Engine;

internal static class Alarms
{
    /// <summary>Returns etcd's name of an alarm.</summary>
    public static string NameOf(AlarmKind kind) => kind switch
    {
        AlarmKind.NoSpace => "NOSPACE",
        AlarmKind.Corrupt => "CORRUPT",
        _ => "NONE",
    };

    public static bool HasAlarm(this StoreState state, ulong memberId, AlarmKind kind)
    {
        var alarms = state.Alarms;
        for (var i = 0; i < alarms.Count; i++)
        {
            if (alarms[i] == (memberId, kind))
            {
                return true;
            }
        }

        return false;
    }
}
