using Tsdb.Model.Labels;

namespace Tsdb.Model.Exemplars;

/// <summary>The exemplars of one series.</summary>
/// <param name="Series">The series.</param>
/// <param name="Exemplars">Its exemplars, ascending by time.</param>
internal sealed record SeriesExemplars(LabelSet Series, IReadOnlyList<Exemplar> Exemplars);
