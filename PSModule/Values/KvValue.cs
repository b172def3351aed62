using System;
using System.Collections;
using System.Collections.Generic;
using System.Globalization;
using System.Management.Automation;
using System.Security;
using System.Text;
using System.Xml;
using Kv.PowerShell.Errors;
using Newtonsoft.Json;

namespace Kv.PowerShell.Values;

/// <summary>Converts the values of cmdlets to bytes and back.</summary>
internal static class KvValue
{
    /// <summary>The default nesting limit for JSON.</summary>
    public const int DepthDefault = 16;

    /// <summary>Converts a user's value. Strings, numbers, dates and bytes have one natural form that does not depend on the
    /// culture. Other objects are refused without -AsJson, so that "System.Collections.Hashtable" is not stored by
    /// accident.</summary>
    /// <exception cref="KvValueException">The value has no natural text form, or is nested too deeply.</exception>
    public static byte[] Write(object? value, bool asJson, int depth)
    {
        if (asJson)
        {
            return KvText.Encode(JsonObjects.Format(value, depth));
        }

        return AsTyped(value) switch
        {
            byte[] bytes => bytes,
            byte one => [one],
            var plain when Text(plain) is { } text => KvText.Encode(text),
            IEnumerable items and (IList or IEnumerable<byte>) when AllBytes(items) is { } bytes => bytes,
            var other => throw NotText(other),
        };
    }

    /// <summary>Returns a value that comes from a file or a script.</summary>
    /// <exception cref="KvValueException">The value is a reference to a secret.</exception>
    public static byte[] RequirePlain(byte[] key, byte[] value) => SecretValues.IsReference(value)
        ? throw new KvValueException(
            KvErrorId.KeyIsSecret, ErrorCategory.InvalidData, SecretValues.ReferenceRefusal(key))
        : value;

    /// <summary>Converts stored bytes to the form that the cmdlet's switches select.</summary>
    /// <exception cref="KvValueException">JSON was requested, but the value is not valid JSON.</exception>
    public static object? Read(byte[] bytes, ValueForm form, string key)
    {
        switch (form)
        {
            case ValueForm.None:
                return null;
            case ValueForm.Bytes:
                return bytes;
            case ValueForm.Text:
                return KvText.Decode(bytes);
            default:
                try
                {
                    return JsonObjects.Parse(KvText.Decode(bytes));
                }
                catch (JsonException exception)
                {
                    throw new KvValueException(
                        KvErrorId.ValueNotJson,
                        ErrorCategory.InvalidData,
                        $"The value of key '{key}' is not valid JSON: {exception.Message}",
                        exception);
                }
        }
    }

    /// <summary>Unwraps a PowerShell object; custom objects stay as they are.</summary>
    public static object? Plain(object? value) =>
        value is PSObject { BaseObject: not PSCustomObject } wrapped ? wrapped.BaseObject : value;

    /// <summary>Like <see cref="Plain"/>, but returns an unquoted argument such as 1.10 as the text that was typed.</summary>
    public static object? AsTyped(object? value) => NumberLiteral.Typed(value) ?? Plain(value);

    /// <summary>Formats a value as text that parses back to the same value; null if there is no such form.</summary>
    public static string? Text(object? plain) => plain switch
    {
        string text => text,
        true => "true",
        false => "false",
        SwitchParameter flag => Text(flag.IsPresent),
        char or Enum or Version => plain.ToString(),
        DateTime or DateTimeOffset => ((IFormattable)plain).ToString("o", CultureInfo.InvariantCulture),
        float or double => ((IFormattable)plain).ToString("R", CultureInfo.InvariantCulture),
        Uri address => address.OriginalString,
        XmlNode node => node.OuterXml,
        PSObject => null,
        IFormattable other => other.ToString(null, CultureInfo.InvariantCulture),
        _ => null,
    };

    private static byte[]? AllBytes(IEnumerable items)
    {
        var plain = items.Cast<object?>().Select(Plain).ToList();
        return plain.TrueForAll(static item => item is byte) ? [.. plain.Cast<byte>()] : null;
    }

    private static KvValueException NotText(object? plain) => plain switch
    {
        null => Refused("The value is null.", "Use an empty string to store an empty value."),
        SecureString or PSCredential => Secret(),
        IHiddenValue hidden => hidden.Refusal(),
        Array => Refused(
            "The value is an array, which has no single text form.",
            "Join it (-join, or Get-Content -Raw), or use -AsJson."),
        _ => Refused(
            $"A value of type {(plain is PSObject ? "PSCustomObject" : plain.GetType().Name)} has no single text form.",
            "Use -AsJson to store it as JSON, or pass a string or a byte array."),
    };

    /// <summary>The error for secure strings and credentials, which must not be stored by accident.</summary>
    public static KvValueException Secret() => Refused(
        "The value is a protected password, which must not become a plain value. To store it as a secret, "
        + "pass the SecureString itself to Set-KvKey.",
        "For a PSCredential, pass its property Password.");

    private static KvValueException Refused(string why, string action) =>
        new(KvErrorId.ValueNotText, ErrorCategory.InvalidType, why) { RecommendedAction = action };
}

/// <summary>Stands in for the value of a secret's key.</summary>
internal interface IHiddenValue
{
    /// <summary>Returns the error for any use as a value.</summary>
    KvValueException Refusal();
}

/// <summary>The form in which cmdlets emit a stored value.</summary>
internal enum ValueForm
{
    Text,

    Bytes,

    /// <summary>The objects that the JSON value describes.</summary>
    Json,

    /// <summary>The value was not read.</summary>
    None,
}
