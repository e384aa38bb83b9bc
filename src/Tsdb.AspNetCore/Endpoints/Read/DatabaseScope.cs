using Tsdb.Embedded;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.AspNetCore.Endpoints.Read;

/// <summary>The series that the parameter <c>db</c> of a read selects. Immutable.</summary>
internal sealed class DatabaseScope(string? database, OpenDatabase open)
{
    private const string Name = SchemaNames.DatabaseLabel;

    private readonly string? _database = database is not null && open.IsLabel(database) ? database : null;

    public LabelMatcher Matcher => _database switch
    {
        null when database is not null => open.SharedSeries(),
        null => new(MatchType.Matches, Name, ".*"),
        SchemaNames.DefaultDatabase => new(MatchType.Matches, Name, $"|{_database}"),
        _ => new(MatchType.Equal, Name, _database),
    };

    private bool IsLabel => _database is not (null or SchemaNames.DefaultDatabase);

    /// <summary>Undoes what the parameter does to a write. Prometheus would otherwise count a remote series in addition to its local one.</summary>
    public LabelSet ToSent(LabelSet series) => !IsLabel ? series : LabelSet.Of(
        [.. series.Where(label => label.Name != Name).Select(label => (label.Name == RequestLabels.RenamedDatabase ? Name : label.Name, label.Value))]);

    /// <summary>Translates matchers for the results of <see cref="ToSent"/>.</summary>
    public IEnumerable<LabelMatcher> ToStored(IEnumerable<LabelMatcher> matchers) => database is null ? matchers : matchers.Select(Rename).Append(Matcher);

    private LabelMatcher Rename(LabelMatcher matcher) =>
        IsLabel && matcher.Name == Name && matcher.Value != _database ? new(matcher.Type, RequestLabels.RenamedDatabase, matcher.Value) : matcher;
}
