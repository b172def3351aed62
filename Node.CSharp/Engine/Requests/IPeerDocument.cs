namespace Kv.Node.Engine.Requests;

/// <summary>A JSON document from another member that must be validated after parsing.</summary>
internal interface IPeerDocument
{
    /// <summary>Whether all required fields are present and all numbers are in range.</summary>
    bool IsValid { get; }

    /// <summary>Returns true if neither the array nor any element is null. The serializer does not check elements.</summary>
    static bool HasNoNull(string[]? texts) => texts is not null && Array.TrueForAll(texts, text => text is not null);
}
