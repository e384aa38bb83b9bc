using System.Text;

namespace Tsdb.Model.Text;

/// <summary>Decodes the small files that people edit: settings, rules, targets and dashboards.</summary>
internal static class FileText
{
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    /// <summary>Decodes UTF-8, or what a byte order mark states, such as the UTF-16 of Windows PowerShell. The result has no such mark.</summary>
    /// <exception cref="InvalidDataException">The bytes are in another encoding. The message is a clause that says why.</exception>
    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes is [0, not 0, ..] or [not 0, 0, ..])
        {
            throw new InvalidDataException("it starts like UTF-16, but has no byte order mark");
        }

        // The index of an error counts from the start of the reader's buffer, so that holds the whole file.
        using var reader = new StreamReader(new MemoryStream(bytes.ToArray()), StrictUtf8, detectEncodingFromByteOrderMarks: true, bytes.Length + 1);
        try
        {
            return reader.ReadToEnd().TrimStart('\uFEFF');
        }
        catch (DecoderFallbackException error)
        {
            throw new InvalidDataException($"byte {error.Index} is not valid UTF-8", error);
        }
    }
}
