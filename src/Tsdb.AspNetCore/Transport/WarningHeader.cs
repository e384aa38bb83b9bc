using System.Globalization;
using System.Text;
using Microsoft.Net.Http.Headers;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.AspNetCore.Transport;

/// <summary>Reports incomplete results in <c>Warning</c> headers (RFC 7234, section 5.5), for formats that have no field for warnings.</summary>
internal static class WarningHeader
{
    private const int MaxLength = 500; // per header: labels may be long, and clients limit header size

    /// <summary>Adds a header for each warning. Call it before the response starts.</summary>
    public static void Add(HttpResponse response, ReadingNotes notes)
    {
        foreach (string warning in notes.Warnings)
        {
            Add(response, warning);
        }
    }

    /// <summary>Adds one header.</summary>
    public static void Add(HttpResponse response, string warning) => response.Headers.Append(HeaderNames.Warning, $"299 - \"{Quote(warning)}\"");

    /// <summary>Adds a hint, in a header of its own: clients take a <c>Warning</c> for an incomplete result.</summary>
    public static void AddHint(HttpResponse response, string hint) => response.Headers.Append(QueryHint.Header, $"\"{Quote(hint)}\"");

    // Headers are ASCII, so other bytes are percent-encoded.
    private static string Quote(string text)
    {
        var quoted = new StringBuilder();
        foreach (byte octet in Text.UTF8.GetBytes(text))
        {
            if (quoted.Length >= MaxLength)
            {
                return quoted.Append("...").ToString();
            }

            _ = octet switch
            {
                (byte)'"' or (byte)'\\' => quoted.Append('\\').Append((char)octet),
                >= 0x20 and < 0x7F => quoted.Append((char)octet),
                _ => quoted.Append(CultureInfo.InvariantCulture, $"%{octet:X2}"),
            };
        }

        return quoted.ToString();
    }
}
