namespace Tsdb.Sql.Tests.Oracle;

/// <summary>A typed expression. The kinds are the letters of <see cref="Grammar"/>.</summary>
internal sealed record Term(string Text, char Kind, bool IsTag = false);

/// <summary>What follows <c>FROM</c>, or a whole query.</summary>
/// <param name="Text">The SQL in both dialects.</param>
/// <param name="Columns">Its columns.</param>
/// <param name="Key">For a stored table, the columns that identify a row, beginning with the time.</param>
internal sealed record Relation(string Text, Term[] Columns, Term[]? Key = null)
{
    public bool IsOrdered { get; init; }

    public IEnumerable<Term> Tags => Columns.Where(column => column.IsTag);

    public Relation As(string alias)
    {
        Term[] Qualify(Term[] terms) => [.. terms.Select(term => term with { Text = $"{alias}.{term.Text}" })];
        return new Relation($"{Text} AS {alias}", Qualify(Columns), Key is null ? null : Qualify(Key));
    }

    /// <summary>Returns whether rows that agree in these terms differ in time, so that the first and the last are well defined.</summary>
    public bool HasUniqueTimesBy(IEnumerable<Term> terms) => Key is not null && !Key.Skip(1).Except(terms).Any();
}
