namespace Tsdb.Testing.Samples;

/// <summary>Seeded changes of valid texts, for fuzzing parsers.</summary>
public static class Mutations
{
    /// <summary>Returns texts in which up to three places are deleted, repeated, or filled with a fragment or with part of another text.</summary>
    public static IEnumerable<string> Of(string[] texts, string[] fragments, int seed, int count)
    {
        var random = new Random(seed);
        for (int i = 0; i < count; i++)
        {
            string text = texts[random.Next(texts.Length)];
            for (int changes = random.Next(1, 4); changes > 0; changes--)
            {
                int start = random.Next(text.Length + 1);
                int end = Math.Min(text.Length, start + random.Next(random.Next(10)));
                string other = texts[random.Next(texts.Length)];
                text = text[..start] + random.Next(6) switch
                {
                    0 => "",
                    1 => text[start..end] + text[start..end],
                    2 => other[random.Next(other.Length)..],
                    _ => fragments[random.Next(fragments.Length)],
                } + text[end..];
            }

            yield return text;
        }
    }

    public static string Times(this string text, int count) => string.Concat(Enumerable.Repeat(text, count));
}
