namespace Tsdb.LoadGenerator.Irregular;

/// <summary>Synthetic tables, from many short series to a few long or wide ones. The lines end before 2026, and are in time order unless late.</summary>
/// <param name="lines">Receives the lines.</param>
/// <param name="scale">Multiplies the length of the history.</param>
/// <param name="seed">Seeds the values.</param>
internal sealed class TableShapes(LineBatches lines, double scale, int seed)
{
    private const long SecondNs = 1_000_000_000;
    private const long DayNs = 86_400 * SecondNs;
    private const int Vehicles = 100_000;
    private const int Customers = 400_000;
    private const int PlantFields = 500;
    private const int Machines = 4;
    private const int Meters = 5_000;
    private const int Requests = 2_000_000;
    private const string SoughtTrace = "4bf92f3577b34da6a3ce929d0e0e4736"; // a query of access.sql looks for it

    private static readonly string[] States = ["driving", "driving", "parked", "charging"];
    private static readonly string[] Resources = ["items", "carts", "users", "search"];
    private static readonly int[] Failures = [404, 500, 503];

    private readonly Random _random = new(seed);

    /// <summary>100,000 vehicles with six fields, each of which reports 20 times a day.</summary>
    public void WriteVehicles()
    {
        long[] odometers = [.. Enumerable.Range(0, Vehicles).Select(_ => _random.NextInt64(300_000))];
        foreach ((long row, long timeNs) in Rows(DayNs, 2_000_000))
        {
            long vehicle = row % Vehicles;
            (double lat, double lon) = (47 + (vehicle % 317 / 50.0) + Noise(0.01), 6 + (vehicle / 317 / 40.0) + Noise(0.01));
            FormattableString trip = $"speed={Noise(130):F1},fuel={Noise(1):F3},odometer={odometers[vehicle] += _random.Next(80)}i";
            string tags = $"fleet=f{vehicle % 50},model=m{vehicle % 7},vehicle=v{vehicle}";
            lines.Add($"vehicles,{tags} lat={lat:F5},lon={lon:F5},{trip},state=\"{States[_random.Next(States.Length)]}\" {timeNs}");
        }
    }

    /// <summary>2 M orders in 30 days, from 400,000 customers.</summary>
    public void WriteOrders()
    {
        foreach ((_, long timeNs) in Rows(30 * DayNs, 2_000_000))
        {
            (int customer, int product) = (_random.Next(Customers), _random.Next(3_000));
            (double amount, int items) = (Math.Exp(1.5 + Noise(4)), _random.Next(1, 6));
            lines.Add($"orders,country=c{customer % 40},customer=u{customer} amount={amount:F2},items={items}i,product=\"p{product}\" {timeNs}");
        }
    }

    /// <summary>20,000 seconds of a controller with 500 fields. Every fifth is a mode that changes every few minutes.</summary>
    public void WritePlant()
    {
        foreach ((long row, long timeNs) in Rows(20_000 * SecondNs, 20_000))
        {
            IEnumerable<FormattableString> fields = Enumerable.Range(0, PlantFields).Select(field => field % 5 == 0 ? Mode(field, row) : Reading(field, row));
            lines.Add($"plant,line=l1 {string.Join(',', fields.Select(FormattableString.Invariant))} {timeNs}");
        }

        static FormattableString Mode(int field, long row) => $"s{field:D3}={row / (240 + field) % 3}i";

        FormattableString Reading(int field, long row) => $"s{field:D3}={field + (12 * Math.Cos(row / (40.0 + field))) + Noise(1):F2}";
    }

    /// <summary>100 seconds of four machines with three axes at 10 kHz.</summary>
    public void WriteVibration()
    {
        foreach ((long row, long timeNs) in Rows(100 * SecondNs, 4_000_000))
        {
            lines.Add($"vibration,machine=m{row % Machines} x={Axis(row, 31):F4},y={Axis(row, 43):F4},z={Axis(row, 59):F4} {timeNs}");
        }

        double Axis(long row, double period) => (2 * Math.Sin(row / period)) + Noise(1) - 0.5;
    }

    /// <summary>2 M requests in a day to eight hosts. Its string fields are URLs, of which most are rare, 200,000 users, and unique trace IDs.</summary>
    public void WriteAccess()
    {
        long soughtRow = (long)(Requests * scale) / 2;
        foreach ((long row, long timeNs) in Rows(DayNs, Requests))
        {
            string tags = $"host=h{_random.Next(8)},method={(Noise(1) < 0.8 ? "GET" : "POST")}";
            int status = Noise(1) < 0.97 ? 200 : Failures[_random.Next(Failures.Length)];
            FormattableString numbers = $"status={status}i,ms={Math.Exp(1 + Noise(6)):F3},bytes={_random.Next(50_000)}i";
            string url = $"/api/{Resources[_random.Next(Resources.Length)]}/{(int)(250_000 * Math.Pow(Noise(1), 3))}";
            string trace = row == soughtRow ? SoughtTrace : _random.GetHexString(SoughtTrace.Length, lowercase: true);
            lines.Add($"access,{tags} {numbers},url=\"{url}\",user_id=\"u{_random.Next(200_000)}\",trace=\"{trace}\" {timeNs}");
        }
    }

    /// <summary>400 hourly readings of 5,000 meters. Each meter is offline on one day in 20, and sends that day two days after its end.</summary>
    public void WriteMeters()
    {
        double[] totals = [.. Enumerable.Range(0, Meters).Select(_ => Noise(20_000))];
        var late = new Queue<(long DueDay, FormattableString Line)>();
        foreach ((long row, long timeNs) in Rows(400 * 3_600 * SecondNs, 400 * Meters))
        {
            (long meter, long day) = (row % Meters, timeNs / DayNs);
            SendLate(day);
            FormattableString line = $"meters,meter=m{meter},region=r{meter % 21} kwh={totals[meter] += Noise(2):F3},volts={225 + Noise(10):F1} {timeNs}";
            if ((meter + day) % 20 == 0)
            {
                late.Enqueue((day + 3, line));
            }
            else
            {
                lines.Add(line);
            }
        }

        SendLate(long.MaxValue);

        void SendLate(long day)
        {
            while (late.Count > 0 && late.Peek().DueDay <= day)
            {
                lines.Add(late.Dequeue().Line);
            }
        }
    }

    private IEnumerable<(long Row, long TimeNs)> Rows(long periodNs, int perPeriod)
    {
        long count = (long)(perPeriod * scale);
        for (long row = 0; row < count; row++)
        {
            yield return (row, (IrregularWorkloads.EndSeconds * SecondNs) - ((count - row) * (periodNs / perPeriod)));
        }
    }

    private double Noise(double limit) => limit * _random.NextDouble();
}
