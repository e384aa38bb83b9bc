# Made-up rows for the recipes in docs/using/sql.md. In Berlin, 2026-03-29 has 23 hours.
trades,symbol=ACME price=5 1774778400000000000
trades,symbol=ACME price=9 1774778410000000000
trades,symbol=ACME price=3 1774778430000000000
trades,symbol=ACME price=4 1774778470000000000
trades,symbol=ACME price=6 1774778600000000000
quotes,symbol=ACME bid=8.5 1774778405000000000
quotes,symbol=BOLT bid=1 1774778420000000000
quotes,symbol=ACME bid=3.5 1774778440000000000
energy,meter=main kwh=100 1774738800000000000
energy,meter=main kwh=110 1774774800000000000
energy,meter=main kwh=123 1774821600000000000
energy,meter=main kwh=147 1774908000000000000
climate,room=hall heating=true,temp=10 1774742400000000000
climate,room=hall temp=20 1774749600000000000
climate,room=hall heating=false 1774753200000000000
climate,room=hall heating=true 1774760400000000000
