using System.Diagnostics.CodeAnalysis;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Model;

/// <summary>The property Value of a secret's key. A script would take any string, and also null, for the
/// password, so this object cannot be converted to text.</summary>
public sealed class KvSecretValue : KvClusterItem, IHiddenValue
{
    /// <summary>What tables show instead of a secret.</summary>
    internal const string Placeholder = "(secret)";

    private readonly KeyValue _row;

    internal KvSecretValue(KeyValue row) => _row = row;

    /// <summary>Says how to read the secret.</summary>
    public string Note => Refusal().Message;

    /// <summary>Fails, because only Get-KvSecret returns the text.</summary>
    [SuppressMessage("Design", "CA1065", Justification = "PowerShell converts any object to text this way.")]
    public override string ToString() => throw Refusal();

    KvValueException IHiddenValue.Refusal() => Refusal();

    /// <summary>Returns the value that copies the secret within its cluster.</summary>
    /// <exception cref="KvValueException">The destination is another cluster.</exception>
    internal byte[] ReferenceFor(KvConnection destination)
    {
        const string Advice = "A pipeline does not copy it to another cluster. Leave it out with "
            + "Where-Object IsSecret -NE $true, or copy it with Get-KvSecret and Set-KvKey.";
        return Origin?.HasSameCluster(destination) == true
            ? _row.Value
            : throw KvValueException.Secret(KvText.Decode(_row.Key), Advice);
    }

    private KvValueException Refusal() => KvValueException.Secret(KvText.Decode(_row.Key));
}
