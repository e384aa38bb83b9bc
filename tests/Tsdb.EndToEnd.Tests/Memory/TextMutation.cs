namespace Tsdb.EndToEnd.Tests.Memory;

/// <summary>Format-independent mutations of a request body.</summary>
internal static class TextMutation
{
    private static readonly string[] Tokens =
    [
        "\"", "\\", ",", ";", "\t", "\n", "\r", "\0", " ", "{", "}", "[", "]", "=", ":", "#", "-", "null", "NaN", "1e999", "99999999999999999999", "\\ud800",
        "\uFEFF", "ü",
    ];

    /// <summary>Repeats, removes or replaces a part, truncates the body, or inserts a token that is significant in some format.</summary>
    /// <param name="body">The original body.</param>
    /// <param name="random">Chooses the position and the mutation.</param>
    /// <param name="bytes">The approximate size of a repetition.</param>
    public static byte[] Mutate(byte[] body, Random random, int bytes)
    {
        int start = random.Next(body.Length + 1);
        int end = Math.Min(body.Length, start + 1 + random.Next(random.Next(2) == 0 ? 4 : 120));
        byte[] token = System.Text.Encoding.UTF8.GetBytes(Tokens[random.Next(Tokens.Length)]);
        return random.Next(8) switch
        {
            0 => [.. body[..start], .. Repeat(body[start..end], bytes), .. body[end..]],
            1 => RepeatElement(body, start, bytes),
            2 => [.. body[..start], .. Repeat(token, bytes), .. body[start..]],
            3 => [.. body[..start], .. token, .. body[start..]],
            4 => [.. body[..start], .. token, .. body[end..]],
            5 => [.. body[..start], (byte)random.Next(256), .. body[end..]],
            6 => body[..start],
            _ => [.. body[..start], .. body[end..]],
        };
    }

    /// <summary>Returns as many complete copies as fit in the given size, and at least one.</summary>
    public static byte[] Repeat(byte[] part, int bytes)
    {
        byte[] result = new byte[Math.Max(1, bytes / Math.Max(1, part.Length)) * part.Length];
        part.CopyTo(result, 0);
        for (int filled = part.Length; filled < result.Length; filled *= 2)
        {
            Array.Copy(result, 0, result, filled, Math.Min(filled, result.Length - filled));
        }

        return result;
    }

    // The text between two commas or line feeds can often be repeated without breaking the syntax.
    private static byte[] RepeatElement(byte[] body, int at, int bytes)
    {
        int start = body.AsSpan(0, at).LastIndexOfAny(",[\n"u8) + 1;
        int end = body.AsSpan(start).IndexOfAny(",\n"u8) is >= 0 and int length ? start + length + 1 : body.Length;
        return [.. body[..start], .. Repeat(body[start..end], bytes), .. body[end..]];
    }
}
