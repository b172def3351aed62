using System.Text.RegularExpressions;

namespace Kv.Common.Net;

internal static class UrlText
{
    /// <summary>Masks the credentials of all URLs in a message, including those that libraries
    /// quote.</summary>
    public static string WithoutCredentials(string message) =>
        message.IndexOf('@') < 0 ? message : Regex.Replace(message, @"://[^/\s""]+@", "://***@");
}
