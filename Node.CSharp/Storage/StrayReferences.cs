using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Secrets;

namespace Kv.Node.Storage;

/// <summary>Finds the keys whose values look like references to secrets, but have no version. etcd accepts
/// such values. Clients treat them as secrets that have lost their text.</summary>
internal static class StrayReferences
{
    private const int PageRows = 4_096;

    /// <summary>Returns a warning that names these keys; null if there are none. Reads all rows.</summary>
    public static string? Describe(StoreState state)
    {
        List<ReadOnlyMemory<byte>> keys = [];
        List<Row> page = [];
        do
        {
            var last = page.LastOrDefault();
            page.Clear();
            state.ReadRows(last, PageRows, page);
            keys.AddRange(page.Where(row => IsStray(state, row)).Select(row => row.Key));
        }
        while (page.Count > 0);

        if (keys.Count == 0)
        {
            return null;
        }

        return $"these keys refer to secrets that the data does not contain: {KeyNames.List(keys)}; clients "
            + "cannot read them, so write each of them again";
    }

    private static bool IsStray(StoreState state, Row row) =>
        SecretReference.IdIn(row) is var id
        && id != Guid.Empty
        && state.Secrets.Find(id) is null
        && state.Get(row.Key, 0)?.ModRevision == row.ModRevision;
}
