using System.Text;
using System.Text.RegularExpressions;

namespace Tsdb.Tool.Querying;

/// <summary>Prints JSON piece by piece, with the characters escaped that a terminal would act on. An escaped character is the same JSON.</summary>
internal sealed partial class JsonPrinter(TextWriter output)
{
    private readonly Decoder _decoder = System.Text.Encoding.UTF8.GetDecoder(); // a piece may end within a character
    private char[] _text = [];
    private bool _isLineOpen;

    /// <summary>Prints a whole response.</summary>
    public async Task CopyAsync(Stream body, CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[32 << 10];
        for (int count; (count = await body.ReadAsync(buffer, cancellationToken)) > 0;)
        {
            Write(buffer.AsSpan(0, count));
        }

        EndLine();
    }

    public void Write(ReadOnlySpan<byte> utf8)
    {
        int maxLength = System.Text.Encoding.UTF8.GetMaxCharCount(utf8.Length);
        _text = _text.Length < maxLength ? new char[maxLength] : _text;
        ReadOnlySpan<char> text = _text.AsSpan(0, _decoder.GetChars(utf8, _text, flush: false));
        output.Write(ControlCharacters().IsMatch(text) ? ControlCharacters().Replace(text.ToString(), found => $"\\u{(int)found.Value[0]:x4}") : text);
        _isLineOpen = text is [.., var last] ? last != '\n' : _isLineOpen;
    }

    /// <summary>Ends the last line, unless the response has done so.</summary>
    public void EndLine() => output.Write(_isLineOpen ? output.NewLine : "");

    // Tab, line feed and carriage return are left out: JSON allows them between two values, where an escape would be wrong.
    [GeneratedRegex(@"[\x00-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f]")]
    private static partial Regex ControlCharacters();
}
