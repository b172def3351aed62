using System.Reflection;
using System.Runtime.CompilerServices;

namespace Kv.Mutations;

/// <summary>The rewritten core calls this at conditions and updates. At most one mutation is
/// active.</summary>
public static class Probe
{
    public const int None = -1;

    private const BindingFlags Fields = BindingFlags.Instance | BindingFlags.NonPublic | BindingFlags.Public;

    private static readonly bool[] Effective = new bool[1 << 16];
    private static int _active = None;
    private static long _callsMax = long.MaxValue;

    public static List<string> OrderOperators { get; } =
        ["op_LessThan", "op_LessThanOrEqual", "op_GreaterThan", "op_GreaterThanOrEqual"];

    public static long Calls { get; private set; }

    /// <summary>The mutations that would have changed a result since <see cref="Reset"/>. No other one can make this run fail.</summary>
    public static HashSet<int> Reached => [.. Enumerable.Range(0, Effective.Length).Where(id => Effective[id])];

    public static void Reset(int active, long callsMax)
    {
        (_active, _callsMax, Calls) = (active, callsMax, 0);
        Array.Clear(Effective);
    }

    /// <param name="id">The mutation to true. The next one is that to false.</param>
    public static bool Condition(bool value, int id) => value ^ Flips(value ? id + 1 : id);

    /// <summary>Returns 0, 1 or 2 for less, equal or greater. The mutation returns <paramref name="tie"/> instead of 1.</summary>
    public static int Compare(nint left, nint right, bool isUnsigned, int tie, int id) =>
        left == right ? (Flips(id) ? tie : 1) : (isUnsigned ? (nuint)left < (nuint)right : left < right) ? 0 : 2;

    /// <summary>Compares times. The mutation treats equal ones the other way.</summary>
    /// <param name="index">The position in <see cref="OrderOperators"/>.</param>
    public static bool Order<T>(T left, T right, int index, int id)
    {
        var sign = Comparer<T>.Default.Compare(left, right);
        return sign == 0 ? (index % 2 == 1) ^ Flips(id) : (sign < 0) == (index < 2);
    }

    public static T Replace<T>(T value, T other, int id) =>
        !Equals(value, other) && Flips(id) ? other : value;

    public static T Keep<T>(T next, T previous, string name, int id)
    {
        var field = typeof(T).GetField(name, Fields)!;
        return Set(next, field, field.GetValue(previous), id);
    }

    public static T Clear<T>(T next, string name, int id)
    {
        var field = typeof(T).GetField(name, Fields)!;
        var type = field.FieldType;
        var empty = type.IsArray
            ? Array.CreateInstanceFromArrayType(type, 0)
            : type.GetProperty("Empty", Fields | BindingFlags.Static)?.GetValue(null);
        return Set(next, field, empty ?? Activator.CreateInstance(type), id);
    }

    private static T Set<T>(T state, FieldInfo field, object? value, int id)
    {
        if (Equals(field.GetValue(state), value) || !Flips(id))
        {
            return state;
        }

        var copy = typeof(object).GetMethod(nameof(MemberwiseClone), Fields)!.Invoke(state, null)!;
        field.SetValue(copy, value);
        return (T)copy;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool Flips(int id)
    {
        if (++Calls > _callsMax)
        {
            Abort();
        }

        Effective[id] = true;
        return id == _active;
    }

    private static void Abort() => throw new TimeoutException("the mutation causes an endless loop");
}
