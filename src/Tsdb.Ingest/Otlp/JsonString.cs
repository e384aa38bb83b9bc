using System.Buffers;

namespace Tsdb.Ingest.Otlp;

/// <summary>Encodes JSON strings as Go does, so that the resulting labels match those of Prometheus.</summary>
internal static class JsonString
{
    /// <summary>Writes text in quotes.</summary>
    public static void Write(ReadOnlySpan<byte> utf8, IBufferWriter<byte> output)
    {
        output.Write("\""u8);
        int start = 0;
        for (int i = 0; i < utf8.Length; i++)
        {
            if (Escape(utf8[i]) is { Length: > 0 } escape)
            {
                output.Write(utf8[start..i]);
                output.Write(escape);
                start = i + 1;
            }
        }

        output.Write(utf8[start..]);
        output.Write("\""u8);
    }

    private static ReadOnlySpan<byte> Escape(byte b) => b switch
    {
        (byte)'"' => "\\\""u8,
        (byte)'\\' => "\\\\"u8,
        (byte)'\b' => "\\b"u8,
        (byte)'\f' => "\\f"u8,
        (byte)'\n' => "\\n"u8,
        (byte)'\r' => "\\r"u8,
        (byte)'\t' => "\\t"u8,
        < (byte)' ' or (byte)'<' or (byte)'>' or (byte)'&' => System.Text.Encoding.UTF8.GetBytes($"\\u00{b:x2}"), // Go escapes HTML characters
        _ => default,
    };
}
