using System.Buffers;
using System.Buffers.Text;
using System.Text;

namespace Tsdb.Import.JsonLines;

/// <summary>Unescapes strings. Supports JSON escapes and those of Go's <c>%q</c>, which vmctl emits as JSON.</summary>
internal static class JsonStringText
{
    /// <summary>Unescapes a string; returns the input if it has no escapes.</summary>
    /// <param name="raw">The text between the quotes.</param>
    /// <param name="buffer">Holds the unescaped text until it is reused.</param>
    /// <param name="text">The text.</param>
    /// <returns>False if an escape is unknown or truncated.</returns>
    public static bool TryResolve(ReadOnlySpan<byte> raw, ArrayBufferWriter<byte> buffer, out ReadOnlySpan<byte> text)
    {
        text = raw;
        int plain = raw.IndexOf((byte)'\\');
        if (plain < 0)
        {
            return true;
        }

        buffer.ResetWrittenCount();
        while (plain >= 0)
        {
            buffer.Write(raw[..plain]);
            raw = raw[(plain + 1)..];
            if (!TryTakeEscape(ref raw, buffer))
            {
                return false;
            }

            plain = raw.IndexOf((byte)'\\');
        }

        buffer.Write(raw);
        text = buffer.WrittenSpan;
        return true;
    }

    private static bool TryTakeEscape(ref ReadOnlySpan<byte> rest, ArrayBufferWriter<byte> buffer)
    {
        byte kind = rest.IsEmpty ? (byte)0 : rest[0];
        rest = rest.IsEmpty ? rest : rest[1..];
        int digits = kind switch
        {
            (byte)'u' => 4,
            (byte)'U' => 8,
            (byte)'x' => 2,
            _ => 0,
        };
        if (digits > 0)
        {
            return TryTakeCode(ref rest, digits, out uint code) && TryWriteCode(kind, code, ref rest, buffer);
        }

        byte character = kind switch
        {
            (byte)'"' or (byte)'\\' or (byte)'/' => kind,
            (byte)'n' => (byte)'\n',
            (byte)'t' => (byte)'\t',
            (byte)'r' => (byte)'\r',
            (byte)'b' => (byte)'\b',
            (byte)'f' => (byte)'\f',
            (byte)'a' => (byte)'\a',
            (byte)'v' => (byte)'\v',
            _ => 0,
        };
        buffer.Write([character]);
        return character != 0;
    }

    private static bool TryWriteCode(byte kind, uint code, ref ReadOnlySpan<byte> rest, ArrayBufferWriter<byte> buffer)
    {
        if (kind == 'x')
        {
            buffer.Write([(byte)code]); // a raw byte, not necessarily valid UTF-8
            return true;
        }

        if (code is >= 0xD800 and < 0xDC00 && rest.StartsWith("\\u"u8))
        {
            ReadOnlySpan<byte> second = rest[2..];
            if (TryTakeCode(ref second, 4, out uint low) && low is >= 0xDC00 and < 0xE000)
            {
                code = 0x10000 + ((code - 0xD800) << 10) + (low - 0xDC00);
                rest = second;
            }
        }

        // UTF-8 cannot encode an unpaired surrogate.
        Rune rune = Rune.IsValid(code) ? new Rune(code) : Rune.ReplacementChar;
        buffer.Advance(rune.EncodeToUtf8(buffer.GetSpan(4)));
        return true;
    }

    private static bool TryTakeCode(ref ReadOnlySpan<byte> rest, int digits, out uint code)
    {
        code = 0;
        if (rest.Length < digits || !Utf8Parser.TryParse(rest[..digits], out code, out int read, 'x') || read != digits)
        {
            return false;
        }

        rest = rest[digits..];
        return true;
    }
}
