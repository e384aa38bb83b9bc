using Tsdb.InfluxQL.Scanning;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Windows;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Storage;

namespace Tsdb.InfluxQL.Rows;

/// <summary>Reads the other columns of the points that a selector has picked. So fields are joined only for rows of the result.</summary>
/// <param name="variables">The columns; they are the first ones of each frame.</param>
/// <param name="context">The statement's context.</param>
internal sealed class SelectedRows(IReadOnlyList<Variable> variables, StatementContext context)
{
    private readonly Dictionary<(SourceSeries, long StartNs), long> _pointTimesNs = [];
    private readonly Dictionary<SourceSeries, List<(long TimeNs, Frame Frame, int Row)>> _wanted = [];

    /// <summary>Remembers the time of a point whose row gets the start of its window.</summary>
    public void Moved(Point point, long startNs)
    {
        if (variables.Count > 0)
        {
            _pointTimesNs[(point.Series!, startNs)] = point.TimeNs;
        }
    }

    /// <summary>Sets the tags of a row, and notes its fields for <see cref="Fetch()"/>.</summary>
    public void Add(Point point, Frame frame, int row)
    {
        if (variables.Count == 0 || point.Series is not { } series)
        {
            return;
        }

        if (!_wanted.TryGetValue(series, out List<(long, Frame, int)>? rows))
        {
            _wanted.Add(series, rows = []);
        }

        context.Add(rows, (_pointTimesNs.GetValueOrDefault((series, point.TimeNs), point.TimeNs), frame, row));
        for (int i = 0; i < variables.Count; i++)
        {
            frame.Columns[i][row] = variables[i].Role == VariableRole.Tag ? series.TagColumn(variables[i].Name) : default;
        }
    }

    public void Fetch()
    {
        foreach (var table in _wanted.GroupBy(entry => entry.Key.Table, entry => entry.Value))
        {
            foreach (List<(long TimeNs, Frame, int)> rows in table)
            {
                rows.Sort((a, b) => a.TimeNs.CompareTo(b.TimeNs));
            }

            var range = new TimeRange(table.Min(rows => rows[0].TimeNs), table.Max(rows => rows[^1].TimeNs));
            foreach ((int column, Variable variable) in variables.Index().Where(variable => variable.Item.Role == VariableRole.Field))
            {
                Fetch(table.Key, variable, column, range);
            }
        }
    }

    private void Fetch(Table table, Variable variable, int column, TimeRange range)
    {
        List<(long TimeNs, Frame Frame, int Row)>? rows = null;
        (int next, int ahead) = (0, 0);
        table.Read(new ColumnRead(variable, range, Take) { IsWanted = Begin, Shortcut = Skips });

        // Strings reach the sink in batches, so this has a position of its own.
        bool Skips(SourceSeries series, in ColumnRun run, FieldType plainType)
        {
            while (ahead < rows!.Count && rows[ahead].TimeNs < run.MinTimeNs)
            {
                ahead++;
            }

            return ahead == rows.Count || rows[ahead].TimeNs > run.MaxTimeNs;
        }

        bool Take(SourceSeries series, Run run)
        {
            for (; next < rows!.Count && rows[next].TimeNs <= run.TimesNs[^1]; next++)
            {
                if (run.TimesNs.BinarySearch(rows[next].TimeNs) is >= 0 and int index)
                {
                    rows[next].Frame.Columns[column][rows[next].Row] = run[index];
                }
            }

            return next < rows.Count;
        }

        bool Begin(SourceSeries series)
        {
            (next, ahead) = (0, 0);
            return _wanted.TryGetValue(series, out rows);
        }
    }
}
