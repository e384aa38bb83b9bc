namespace Tsdb.Import.Lines;

/// <summary>The start of a text.</summary>
/// <param name="text">Its first bytes.</param>
/// <param name="isComplete">Whether the sample is the entire text.</param>
internal readonly ref struct TextSample(ReadOnlySpan<byte> text, bool isComplete)
{
    /// <summary>The usual cause of a body that is a single line, and its remedy.</summary>
    public const string MissingLineFeeds = "curl -d removes the line feeds of a file; send it with --data-binary";

    /// <summary>The first bytes of the text.</summary>
    public ReadOnlySpan<byte> Text { get; } = text;

    /// <summary>Whether the sample is the entire text.</summary>
    public bool IsComplete { get; } = isComplete;

    /// <summary>The sample without its truncated last line, unless that is the only line.</summary>
    public ReadOnlySpan<byte> Lines => IsComplete || !HasLineFeed ? Text : Text[..(Text.LastIndexOf((byte)'\n') + 1)];

    /// <summary>Whether a line ends within the sample.</summary>
    public bool HasLineFeed => Text.Contains((byte)'\n');

    /// <summary>An error message with a remedy if the input is binary; null if it may be text.</summary>
    public string? BinaryFault => Text switch
    {
        [0x1F, 0x8B, ..] => "The body is compressed with gzip; send it with the header Content-Encoding: gzip.",
        [0x28, 0xB5, 0x2F, 0xFD, ..] => "The body is compressed with zstd; send it with the header Content-Encoding: zstd.",
        [(byte)'P', (byte)'K', 3, 4, ..] => "The file is a ZIP archive or a spreadsheet; unpack it, or save it as CSV.",
        [0xD0, 0xCF, 0x11, 0xE0, ..] => "The file is a workbook with a password, or in the old .xls format. Save it as .xlsx without a password.",
        _ => EncodingFault,
    };

    /// <summary>The error for text that starts like UTF-16 without a byte order mark; otherwise null.</summary>
    public string? EncodingFault => Text switch
    {
        [not 0, 0, not 0, 0, ..] => "The text looks like UTF-16 without a byte order mark; specify encoding=utf-16.",
        [0, not 0, 0, not 0, ..] => "The text looks like UTF-16 without a byte order mark; specify encoding=utf-16be.",
        _ => null,
    };
}
