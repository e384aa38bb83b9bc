namespace Tsdb.AspNetCore.Endpoints.Export;

/// <summary>One kind of thing that an export omits: how many, and the first names. Used by one request.</summary>
/// <param name="member">Its name in <see cref="ExportLosses.HeaderName"/>.</param>
/// <param name="title">The start of its warning.</param>
/// <param name="remedy">How to keep it.</param>
internal sealed class Omission(string member, string title, string remedy)
{
    private const int MaxExamples = 5;
    private const int MaxExampleLength = 80; // proxies limit the size of headers

    public string Member => member;

    public long Count { get; set; }

    public SortedSet<string> Examples { get; } = new(StringComparer.Ordinal);

    public Omission Add(params IEnumerable<string> names)
    {
        foreach (string name in names)
        {
            Count++;
            if (Examples.Count < MaxExamples)
            {
                Examples.Add(string.Concat(name.EnumerateRunes().Take(MaxExampleLength)));
            }
        }

        return this;
    }

    public string Describe(bool isExact) =>
        $"{title}: {(isExact ? "" : "at least ")}{Count}; {remedy}{(Examples.Count > 0 ? ". Examples: " : "")}{string.Join(", ", Examples)}";
}
