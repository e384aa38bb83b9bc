using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Tests.Sending;

public sealed class LineChunkerTests
{
    [TestCase("", 2, new string[0])]
    [TestCase("a\nb\nc\n", 2, new[] { "a\nb\n", "c\n" })]
    [TestCase("a\nb\nc", 2, new[] { "a\nb\n", "c" })]
    [TestCase("a", 1, new[] { "a" })]
    [TestCase("a s=\"x\ny\"\nb\n", 1, new[] { "a s=\"x\ny\"\n", "b\n" })]
    [TestCase("a s=\"x\\\"\ny\"\nb\n", 1, new[] { "a s=\"x\\\"\ny\"\n", "b\n" })]
    [TestCase("a s=\"never closed\nb\n", 1, new[] { "a s=\"never closed\n", "b\n" })]
    [TestCase("# 5\" wide\na v=1\nb\n", 1, new[] { "# 5\" wide\n", "a v=1\n", "b\n" })]
    [TestCase("disk,size=5\",t=\"x\\ y v=1\na,\\ b=\" s=\"x\n=\"\nb\n", 1, new[] { "disk,size=5\",t=\"x\\ y v=1\n", "a,\\ b=\" s=\"x\n=\"\n", "b\n" })]
    public async Task ReadAsync_Text_SplitsAtLineEnds(string text, int linesPerChunk, string[] expected)
    {
        foreach (int pieceLength in new[] { 1, 3, 1000 })
        {
            Assert.That(await ChunksAsync(text, linesPerChunk, pieceLength), Is.EqualTo(expected), $"pieces of {pieceLength}");
        }
    }

    [Test]
    public async Task ReadAsync_UnterminatedString_AffectsOnlyItsLine()
    {
        const string Line = "b v=1 1700000000000000000\n";
        string text = "a s=\"never closed\n" + string.Concat(Enumerable.Repeat(Line, 200_000));

        string[] chunks = await ChunksAsync(text, linesPerChunk: 1000, pieceLength: int.MaxValue);

        Assert.That(chunks, Has.Length.EqualTo(201).And.All.EndsWith("\n"));
        Assert.That(string.Concat(chunks), Is.EqualTo(text));
    }

    [Test]
    public void ReadAsync_LineExceedsLimit_Throws() => Assert.That(
        async () => await ChunksAsync(new string('a', 17 << 20), 1, int.MaxValue),
        Throws.TypeOf<InvalidDataException>().With.Message.Contains("16 MiB"));

    [FsCheck.NUnit.Property(MaxTest = 500)]
    public bool ReadAsync_AnyText_LosesNothing(string?[] parts, byte linesPerChunk, byte pieceLength)
    {
        string text = string.Join("\n", parts.Select(part => part ?? "\"\\"));

        string[] chunks = ChunksAsync(text, linesPerChunk + 1, pieceLength + 1).GetAwaiter().GetResult();

        return string.Concat(chunks) == System.Text.Encoding.Latin1.GetString(System.Text.Encoding.UTF8.GetBytes(text));
    }

    private static async Task<string[]> ChunksAsync(string text, int linesPerChunk, int pieceLength)
    {
        using var stream = new SlowStream(System.Text.Encoding.UTF8.GetBytes(text), pieceLength);
        var chunker = new LineChunker(stream, linesPerChunk);
        var chunks = new List<string>();
        while (await chunker.ReadAsync(CancellationToken.None) is TextChunk chunk)
        {
            using (chunk)
            {
                chunks.Add(System.Text.Encoding.Latin1.GetString(chunk.Text.Span));
            }
        }

        return [.. chunks];
    }

    private sealed class SlowStream(byte[] bytes, int pieceLength) : MemoryStream(bytes)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            base.ReadAsync(buffer[..Math.Min(buffer.Length, pieceLength)], cancellationToken);
    }
}
